/** Edits the domains of a running ingress without a load balancer. */
import * as assert from "node:assert/strict";

import { ask } from "../../clients/account-api";
import { DirectStack } from "../../clients/direct-stack";
import { DOMAIN, fileOf, server } from "../../fixtures/ingress-app/app";
import { failing, type World } from "../../runner/world";

export const OTHER = "example.net";

interface ApiRecord {
  readonly id: number;
  readonly name: string;
  readonly type: string;
  readonly data: string;
}

/** Returns the IDs of the A records that have an address, by their full names. */
export async function recordsWith(world: World, address: string): Promise<Record<string, number>> {
  const ids: Record<string, number> = {};
  for (const zone of [DOMAIN, OTHER]) {
    const answer = await ask<{ domain_records: ApiRecord[] }>(world, "GET", `domains/${zone}/records`);
    for (const { id, name } of answer.domain_records.filter(({ data }) => data === address)) {
      const fullName = name === "@" ? zone : `${name}.${zone}`;
      assert.ok(!(fullName in ids), `${fullName} has two records`);
      ids[fullName] = id;
    }
  }
  return ids;
}

/** @param config - Has the domains OTHER and `stage`, and a stack that serves OTHER and `api.stage`. */
export async function editsRecords(
  world: World,
  config: { readonly ingress: object },
  env: Readonly<Record<string, string>>,
): Promise<void> {
  const address = world.output("ingressAddress");
  const edited = (ingress: object) => ({ ...config, ingress: { ...config.ingress, ...ingress } });
  const { [`stage.${DOMAIN}`]: unused, ...served } = await recordsWith(world, address);
  assert.ok(unused);

  const foreign = world.config(edited({ domains: [OTHER, "customer.test"] }));
  assert.match(await failing("preview", world.driver.preview(foreign, { env })), /leave this name out/);

  // Pulumi's state knows nothing of this stack, like a stack of another project.
  await new DirectStack(world, "blog").deploy(fileOf({ web: server([`blog.${OTHER}`]) }));
  const { log } = await world.up(edited({ domains: [] }), { env });
  assert.match(log, /the DNS record \*\.example\.net is kept, because a stack serves that name/);
  assert.deepEqual(await recordsWith(world, address), served);

  // The ingress adopts a record that was created by hand.
  await ask(world, "POST", `domains/${DOMAIN}/records`, {
    type: "A",
    name: "mine",
    data: address,
    ttl: 3600,
  });
  const { [`*.${OTHER}`]: ofBlog, ...expected } = await recordsWith(world, address);
  const adopting = edited({ domains: [], records: ["@", "*", "mine"] });
  await world.driver.preview(world.config(adopting), { env });
  await world.up(adopting, { env });
  assert.deepEqual(await recordsWith(world, address), { ...expected, [`*.${OTHER}`]: ofBlog });

  await world.onControl("docker stack rm blog");
  await world.up(adopting, { env });
  assert.deepEqual(await recordsWith(world, address), expected);
  await world.unchanged(adopting, { env });

  // The first update marks the records as retained, and the second update drops them from the state.
  const released = edited({ domains: [], dns: "elsewhere" });
  await world.up(released, { env });
  await world.up(released, { env });
  await world.unchanged(released, { env });
  assert.deepEqual(await recordsWith(world, address), expected);

  // The ingress adopts its former records again.
  await world.up(edited({ records: ["@", "*", "mine"] }), { env });
  const adopted = await recordsWith(world, address);
  assert.deepEqual({ ...adopted, ...expected }, adopted);
}
