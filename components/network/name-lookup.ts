/** Looks up DNS records through this machine's name servers. */
import dns from "node:dns";

const TIMEOUT_MS = 2000;

/**
 * Returns the records of a name. The list is empty if there are none.
 * @throws If no name server responds.
 */
export async function lookUp(name: string, type: "A" | "AAAA" | "NS"): Promise<string[]> {
  const resolver = new dns.promises.Resolver({ timeout: TIMEOUT_MS, tries: 2 });
  resolver.setServers(dns.promises.getServers());
  try {
    return await resolver.resolve(name, type);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === dns.NOTFOUND || code === dns.NODATA) return [];
    throw error;
  }
}
