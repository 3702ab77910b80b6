/**
 * Works around a bug of `@pulumi/command` 1.2.1: in a preview, that provider takes an input that is both unknown and secret for
 * a known, empty value. `pulumi up --plan` would then reject the real value. An unknown value has nothing to hide, so this file
 * makes an input secret only once it is known.
 */
import * as pulumi from "@pulumi/pulumi";

/** Returns a component's options with a transformation for all Commands below that component. */
export function withPlainUnknowns(opts?: pulumi.ComponentResourceOptions): pulumi.ComponentResourceOptions {
  // Only a transformation sees `connection` after the Command's constructor has made it secret.
  const transformation: pulumi.ResourceTransformation = args =>
    args.type.startsWith("command:")
      ? { props: secretOnceKnown(args.props) as pulumi.Inputs, opts: args.opts }
      : undefined;
  return pulumi.mergeOptions(opts, { transformations: [transformation] });
}

function secretOnceKnown(input: unknown): unknown {
  if (pulumi.Output.isInstance(input))
    return pulumi
      .unsecret(input)
      .apply(async value => ((await pulumi.isSecret(input)) ? pulumi.secret(value) : value));
  if (Array.isArray(input)) return input.map(secretOnceKnown);
  if (input?.constructor !== Object) return input;
  return Object.fromEntries(Object.entries(input).map(([key, value]) => [key, secretOnceKnown(value)]));
}
