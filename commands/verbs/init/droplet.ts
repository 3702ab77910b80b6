/** Prompts for the DigitalOcean account, and for the one droplet of a new cluster. */
import { isIPv4 } from "node:net";

import { checkSizes, type Size } from "../../../components/account/checks";
import { Api } from "../../common/api";
import { fetchPublicAddress } from "../doctor/machine";
import { type Questions, refuse, requirePassed, say } from "./questions";

const TOKENS = "https://cloud.digitalocean.com/account/api/tokens";

export interface Droplet {
  readonly region: string;
  readonly size: string;
  /** In US dollars. */
  readonly monthlyPrice: number;
  /** In MiB. */
  readonly memory: number;
  readonly sshFrom: string;
}

export const apiOf = (token: string): Api => new Api(token, process.env.DIGITALOCEAN_API_URL);

/**
 * Returns an API token that DigitalOcean accepts. On a repeated prompt, returns "" if the user keeps the
 * previous token.
 */
export function promptForToken(questions: Questions, isRepeated = false): Promise<string> {
  return questions.prompt({
    text: `DigitalOcean API token${isRepeated ? " (Enter for the same)" : ""}`,
    byDefault: isRepeated ? "" : undefined,
    variable: isRepeated ? undefined : tokenVariable(),
    isSecret: true,
    async parse(token) {
      if (!token) return "";
      // fetch would quote an invalid header in its error.
      if (!/^[!-~]+$/.test(token) || (await apiOf(token).request("GET", "account")).status === 401)
        refuse(
          `DigitalOcean refuses this token: it is mistyped, has expired or was revoked. Create a token with full access at ${TOKENS}`,
        );
      return token;
    },
  });
}

/**
 * Prompts for the droplet's region and size. Also returns its price, its memory, and the address that may use
 * SSH.
 */
export async function promptForDroplet(questions: Questions, api: Api): Promise<Droplet> {
  const sizes = await api.list<Size & Record<"price_monthly" | "memory", number>>("sizes", "sizes");
  const regions = [...new Set(sizes.flatMap(size => size.regions))].sort();
  const region = await questions.prompt({
    text: "Region",
    flag: "region",
    byDefault: "fra1",
    parse: typed =>
      regions.find(slug => slug === typed.toLowerCase()) ?? refuse(`the regions are ${regions.join(", ")}`),
  });

  const size = await questions.prompt({
    text: "Droplet size",
    flag: "size",
    byDefault: "s-1vcpu-2gb",
    parse(typed) {
      requirePassed(checkSizes(sizes, region, [typed.toLowerCase()]));
      return typed.toLowerCase();
    },
  });

  const { price_monthly: monthlyPrice = NaN, memory = NaN } = sizes.find(({ slug }) => slug === size) ?? {};
  return { region, size, monthlyPrice, memory, sshFrom: `${await promptForAddress(questions)}/32` };
}

/** Looks up this machine's public IPv4 address, unless `--address` is given. Prompts if the lookup fails. */
async function promptForAddress(questions: Questions): Promise<string> {
  if (questions.flags.address === undefined) {
    say(
      "Asking api.ipify.org for this machine's address. The firewall will allow SSH only from that address.",
    );
    const publicAddress = await fetchPublicAddress();
    if (publicAddress && isIPv4(publicAddress)) return publicAddress;
  }

  return questions.prompt({
    text: "This machine's public IPv4 address",
    flag: "address",
    parse(typed) {
      const address = typed.replace(/\/32$/, "");
      return isIPv4(address) ? address : refuse(`"${typed}" is not an address such as 203.0.113.7`);
    },
  });
}

/** Returns the name of the environment variable from which the API token is read. */
export function tokenVariable(): string {
  const { DIGITALOCEAN_TOKEN, DIGITALOCEAN_ACCESS_TOKEN } = process.env;
  return DIGITALOCEAN_ACCESS_TOKEN && !DIGITALOCEAN_TOKEN
    ? "DIGITALOCEAN_ACCESS_TOKEN"
    : "DIGITALOCEAN_TOKEN";
}
