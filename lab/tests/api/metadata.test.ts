import { addressOf, Lab } from "./helpers";

test("a droplet gets its own user data, and nobody else gets any", async () => {
  const lab = await Lab.start();
  const ask = async (remoteAddress: string | undefined) => {
    const url = "/metadata/v1/user-data";
    const { statusCode, body } = await lab.api.metadata.inject({ method: "GET", url, remoteAddress });
    return `${statusCode} ${body}`;
  };
  const one = await lab.droplet({ user_data: "one's secret" });
  const two = await lab.droplet({ user_data: "two's secret" });
  expect(await ask(await lab.reservedIp(one.id))).toBe("200 one's secret");
  expect(await ask(addressOf(two, "public"))).toBe("200 two's secret");
  // The senders are this machine, an unused address, and a private address, which may exist in several VPCs.
  for (const from of ["127.0.0.1", "198.18.0.1", "198.18.0.200", addressOf(two, "private")])
    expect(await ask(from)).toBe("404 not found");
  await lab.delete(`/v2/droplets/${two.id}`);
  await lab.settled();
  expect(await ask(addressOf(two, "public"))).toBe("404 not found");
});

test("a droplet reads the UTF-8 of its user data as Latin-1", async () => {
  const lab = await Lab.start();
  const remoteAddress = addressOf(await lab.droplet({ user_data: "café" }), "public");
  const { body } = await lab.api.metadata.inject({
    method: "GET",
    url: "/metadata/v1/user-data",
    remoteAddress,
  });
  expect(body).toBe("cafÃ©");
});
