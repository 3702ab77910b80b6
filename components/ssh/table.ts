/** Declares the types of the `ssh` arguments, for ../cluster/table.ts. */
import { all, type Keys, keys, list, number, plain, required, string } from "../common/kinds";
import type { SshOptions, SshProxyOptions } from "./args";

export const PROXY = {
  host: required(string, "set the bastion's address"),
  port: plain(number),
  ...all(string, "user", "privateKey", "hostKey"),
} satisfies Keys<SshProxyOptions>;
export const SSH = keys({
  ...all(string, "publicKey", "privateKey", "existingKey", "user"),
  additionalKeys: list(string),
  ...all(plain(number), "port", "formerPort"),
  formerUser: plain(string),
  proxy: keys(PROXY),
} satisfies Keys<SshOptions>);
