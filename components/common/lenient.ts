import type * as pulumi from "@pulumi/pulumi";

/**
 * The arguments `T`, in which every array may be read-only. The interfaces of the arguments cannot say so themselves,
 * because Pulumi derives the plugin's schema from them, and supports no read-only arrays.
 */
export type Lenient<T> = T extends pulumi.OutputInstance<unknown> | Promise<unknown> | pulumi.Resource
  ? T
  : T extends readonly (infer Item)[]
    ? readonly Lenient<Item>[]
    : T extends object
      ? { readonly [Key in keyof T]: Lenient<T[Key]> }
      : T;
