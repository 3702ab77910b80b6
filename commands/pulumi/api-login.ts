/** Reads the settings of the DigitalOcean provider that give access to the API. */
import { type ApiLogin, loginFrom } from "../../components/account/token";
import type { ConfigEntries } from "./config";

/** Returns the token and the endpoint in the configuration, or else those in the environment. */
export function apiLoginOf(entries: ConfigEntries, env = process.env): ApiLogin {
  return loginFrom(key => entries[key]?.value, env);
}
