import { isIP } from "node:net";

import type { Check } from "../../../components/account/checks";
import { isIn } from "../../../components/network/cidr";
import { sshAgentErrors } from "../../../components/ssh/agent";
import { WINDOWS } from "../../../components/ssh/machine";
import { messageOf, run } from "../../common/process";

/** The oldest supported major version of Node.js. Keep in sync with `engines` in package.json. */
const MIN_NODE = 26;
/** The oldest Pulumi CLI that replaces a node when its `revision` changes. Keep in sync with Pulumi.yaml. */
const MIN_PULUMI = "3.208.0";
/** A web service that responds with the caller's public IP address. */
const ADDRESS_SERVICE = "https://api.ipify.org";

/** Checks that the programs needed by `pulumi up` are installed on this machine, in supported versions. */
export async function checkMachine(): Promise<Check[]> {
  if (process.platform === "win32") return [WINDOWS];

  const { node } = process.versions;
  const upgradeAdvice = { todo: `Install version ${MIN_NODE} or later` };
  return [
    { what: `Node.js is ${node}`, ...(parseInt(node) >= MIN_NODE ? {} : upgradeAdvice) },
    await checkPulumi(),
    await checkProgram("OpenSSH's client", "ssh", "-V"),
    ...sshAgentErrors().map(({ path, reason }) => ({
      what: `${path} names an SSH agent that does not answer`,
      todo: reason.slice(reason.lastIndexOf(": ") + 2),
    })),
  ];
}

/**
 * Checks whether `firewall.sshFrom` includes this machine's address.
 * @param address - This machine's public IP address. By default it is requested from `ADDRESS_SERVICE`.
 */
export async function checkAddress(sshFrom: readonly string[], address?: string): Promise<Check[]> {
  if (sshFrom.length === 0)
    return [
      {
        what: "`firewall.sshFrom` is empty, so Pulumi cannot connect to the nodes to set up the cluster",
        todo: `Run \`pulumi config set --path 'firewall.sshFrom[0]' "$(curl -s ${ADDRESS_SERVICE})/32"\``,
      },
    ];

  const publicIp = address ?? (await fetchPublicAddress());
  if (publicIp === undefined || !isIP(publicIp))
    return [
      {
        what: publicIp
          ? `"${publicIp}" is not an IP address, so \`firewall.sshFrom\` was not checked`
          : `${ADDRESS_SERVICE} did not respond, so \`firewall.sshFrom\` was not checked`,
        todo: "Pass this machine's public IP address with `--address`",
      },
    ];

  return isIn(publicIp, sshFrom)
    ? [{ what: `\`firewall.sshFrom\` has this machine's address, ${publicIp}` }]
    : [
        {
          what: `\`firewall.sshFrom\` has ${sshFrom.join(", ")}, but not this machine's address, ${publicIp}`,
          todo: `If the cluster exists, \`digitalocean-swarm access allow ${publicIp}\` lets you in. Add ${publicIp}/32 to \`firewall.sshFrom\` for a new cluster, or for permanent access`,
        },
      ];
}

/** Requests this machine's public IP address from `ADDRESS_SERVICE`. */
export async function fetchPublicAddress(): Promise<string | undefined> {
  try {
    const response = await fetch(ADDRESS_SERVICE, { signal: AbortSignal.timeout(10_000) });
    return (await response.text()).trim();
  } catch {
    return undefined;
  }
}

/** Checks that the Pulumi CLI is installed, and is recent enough. */
async function checkPulumi(): Promise<Check> {
  const { check, printed } = await runForVersion("the Pulumi CLI", "pulumi", "version");
  const version = /\d+\.\d+\.\d+/.exec(printed)?.[0] ?? MIN_PULUMI;
  const isOld = version.localeCompare(MIN_PULUMI, "en", { numeric: true }) < 0;

  return isOld
    ? {
        ...check,
        todo: `Install ${MIN_PULUMI} or newer: the installed version does not replace a node when its \`revision\` changes`,
      }
    : check;
}

/** Checks that a program is installed, and reports its version. */
async function checkProgram(title: string, program: string, versionFlag: string): Promise<Check> {
  return (await runForVersion(title, program, versionFlag)).check;
}

/** Returns the check of a program, and the version that the program has printed. A missing program prints nothing. */
async function runForVersion(
  title: string,
  program: string,
  versionFlag: string,
): Promise<{ check: Check; printed: string }> {
  try {
    const { stdout, stderr } = await run(program, [versionFlag]);
    const printed = (stdout || stderr).trim();
    return { check: { what: `${title} is ${printed}` }, printed };
  } catch (error) {
    return { check: { what: `${title} is missing`, todo: messageOf(error) }, printed: "" };
  }
}
