import execa from "execa";

/** Makes this machine's connections to some hosts of the lab come from another address, while `act` runs. */
export async function fromAddress(
  address: string,
  hosts: readonly string[],
  act: () => Promise<void>,
): Promise<void> {
  const ip = async (args: string) => (await execa("ip", args.split(" "))).stdout;
  const [{ dev }] = JSON.parse(await ip(`-json route get ${String(hosts[0])}`)) as [{ dev: string }];
  await ip(`address add ${address}/32 dev ${dev}`);
  try {
    for (const host of hosts) await ip(`route add ${host} dev ${dev} src ${address}`);
    await act();
  } finally {
    // This removes the routes, too.
    await ip(`address delete ${address}/32 dev ${dev}`);
  }
}

export async function isSshOpen(host: string): Promise<boolean> {
  return !(await execa("timeout", ["3", "bash", "-c", `: </dev/tcp/${host}/22`], { reject: false })).failed;
}
