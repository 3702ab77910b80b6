import * as path from "node:path";

import { ComponentProvider, getPulumiComponents } from "@pulumi/pulumi/provider/experimental/provider";

import * as plugin from "../../components/plugin";
import { name, version } from "../../package.json";
import { OUTPUTS } from "../unit/helpers/output-names";

interface Property {
  readonly $ref?: string;
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Property>>;
}
interface Schema {
  readonly name: string;
  readonly version: string;
  readonly resources: Readonly<
    Record<
      string,
      {
        readonly inputProperties: Readonly<Record<string, Property>>;
        readonly requiredInputs: readonly string[];
        readonly properties: Readonly<Record<string, Property>>;
        readonly required: readonly string[];
      }
    >
  >;
  readonly types: Readonly<
    Record<string, Property & { readonly enum?: readonly { readonly value: string }[] }>
  >;
}

/** The output of `pulumi package get-schema`. Pulumi's SDK makes it from the types in `components/`. */
let schema: Schema;
beforeAll(async () => {
  const dirname = path.join(__dirname, "../..");
  const provider = new ComponentProvider({ name, dirname, components: getPulumiComponents(plugin) });
  schema = JSON.parse(await provider.getSchema()) as Schema;
});

test("other languages have the three components, by the name and version of the package", () => {
  expect([schema.name, schema.version]).toEqual(["digitalocean-swarm", version]);
  expect(Object.keys(schema.resources).sort()).toEqual([
    "digitalocean-swarm:index:SwarmCluster",
    "digitalocean-swarm:index:SwarmIngress",
    "digitalocean-swarm:index:SwarmStack",
  ]);
});

test("the same arguments are required as in TypeScript", () => {
  const cluster = schema.resources["digitalocean-swarm:index:SwarmCluster"];
  expect(cluster?.requiredInputs).toEqual(["firewall", "managers", "region"]);
  expect(Object.keys(cluster?.inputProperties ?? {})).toEqual(
    expect.arrayContaining(["workers", "swarm", "ssh"]),
  );
});

// Every field of the class becomes an output, even a private one. Users must see only these.
test("the outputs are those of the stack, and none of the component's internals", () => {
  const { properties = {}, required = [] } = schema.resources["digitalocean-swarm:index:SwarmCluster"] ?? {};
  expect(required).toEqual(["access", ...OUTPUTS]);
  expect(Object.keys(properties).sort()).toEqual(
    [...OUTPUTS, "access", "dockerApi", "sshProxy", "unlockKey"].sort(),
  );
});

test("a node's type keeps its name, and always has a droplet's ID", () => {
  expect(schema.types["digitalocean-swarm:index:NodeOutput"]).toMatchObject({
    required: expect.arrayContaining(["dropletId", "hostname", "nodeId"]) as string[],
  });
});

test("arguments with a fixed set of values are enumerations", () => {
  const enums = Object.entries(schema.types).filter(([, type]) => type.enum);
  expect(
    Object.fromEntries(enums.map(([key, type]) => [key.split(":")[2], type.enum?.map(({ value }) => value)])),
  ).toEqual({
    Availability: ["active", "pause", "drain"],
    ControlEndpoint: ["reservedIp", "firstManager"],
    Dns: ["digitalocean", "elsewhere"],
    ListenAddress: ["private", "public", "any"],
    NodeAddress: ["private", "public"],
    SecurityUpdates: ["image", "on", "off"],
  });
});

test("every argument has a description, unless it refers to another type", () => {
  const cluster = schema.resources["digitalocean-swarm:index:SwarmCluster"];
  const all = [
    ...Object.entries(cluster?.inputProperties ?? {}).map(([key, property]) => [
      "SwarmCluster",
      key,
      property,
    ]),
    ...Object.entries(schema.types)
      .filter(([type]) => !type.endsWith("Output"))
      .flatMap(([type, { properties = {} }]) =>
        Object.entries(properties).map(([key, property]) => [type, key, property]),
      ),
  ] as [string, string, Property][];
  const silent = all.filter(([, , { description, $ref }]) => !description && !$ref);
  expect(silent.map(([type, key]) => `${type}.${key}`)).toEqual([]);
});
