/** Declares the types of the `ssh` arguments, for ../table.ts. */
import { all, type Keys, keys, list, needed, now, number, text } from "../common/kinds";
import type { SshOptions, SshProxyOptions } from "./args";

export const PROXY = {
  host: needed(text, "set the bastion's address"),
  port: now(number),
  ...all(text, "user", "privateKey", "hostKey"),
} satisfies Keys<SshProxyOptions>;
export const SSH = keys({
  ...all(text, "publicKey", "privateKey", "existingKey", "user"),
  additionalKeys: list(text),
  ...all(now(number), "port", "formerPort"),
  formerUser: now(text),
  proxy: keys(PROXY),
} satisfies Keys<SshOptions>);
