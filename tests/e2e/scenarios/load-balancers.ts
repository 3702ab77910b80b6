import * as assert from "node:assert/strict";

import { ask, makeBalancer } from "../account-api";
import { createDroplet, says } from "../plain-droplet";
import { inside, removeDroplets } from "../prepared-droplet";
import type { Scenario } from "../scenario";

const TAG = "balanced";

/** Scenarios of the lab's own load balancers and domains, which the examples rely on. */
export const LOAD_BALANCERS: readonly Scenario[] = [
  {
    name: "a load balancer of the lab: forwards to the droplets that answer, is let in by name, and is found by its domain",
    async run(world) {
      await ask(world, "POST", "tags", { name: TAG });
      const { id, ip } = await makeBalancer(world, {
        name: TAG,
        tag: TAG,
        health_check: {
          protocol: "http",
          port: 8080,
          path: "/",
          check_interval_seconds: 3,
          healthy_threshold: 2,
        },
      });
      // Nobody else reaches the droplets.
      const { firewall } = await ask<{ firewall: { id: string } }>(world, "POST", "firewalls", {
        name: TAG,
        tags: [TAG],
        inbound_rules: [{ protocol: "tcp", ports: "8080", sources: { load_balancer_uids: [id] } }],
        outbound_rules: [{ protocol: "udp", ports: "53", destinations: { addresses: ["0.0.0.0/0"] } }],
      });
      for (const name of ["one", "two"]) {
        await createDroplet(world, name, { tags: [TAG] });
        const serve =
          "mkdir -p /srv/www && hostname >/srv/www/index.html && systemd-run --unit web busybox httpd -f -p 8080 -h /srv/www";
        await world.eventually(60, `systemd of ${name} to start a server`, () =>
          says(world, name, `${serve}; echo $?`, "0"),
        );
      }
      await world.eventually(60, "both droplets to be asked", async () =>
        assert.deepEqual(await answers(`http://${ip}/`), ["one", "two"]),
      );
      const [direct] = await world.lab.droplets();
      await assert.rejects(answers(`http://${direct?.publicAddress}:8080/`), /abort|timeout/i);

      await inside(world, "one", "systemctl stop web");
      await world.eventually(60, "the one that answers to be asked alone", async () =>
        assert.deepEqual(await answers(`http://${ip}/`), ["two"]),
      );

      await ask(world, "POST", "domains", { name: "example.org" });
      await ask(world, "POST", "domains/example.org/records", { type: "A", name: "www", data: ip });
      await says(world, "two", "getent ahostsv4 www.example.org | awk '{ print $1; exit }'", ip);
      // The name also resolves in a container, whose DNS queries go through the droplet's engine.
      await says(
        world,
        "two",
        "docker run --rm lab/workload:1 nslookup www.example.org | awk '/^Address/ { a = $NF } END { print a }'",
        ip,
      );
      await says(world, "two", "timeout 5 getent hosts registry-1.docker.io; echo $?", "2");

      await ask(world, "DELETE", "domains/example.org");
      await ask(world, "DELETE", `load_balancers/${id}`);
      await ask(world, "DELETE", `firewalls/${firewall.id}`);
      await removeDroplets(world, ["one", "two"]);
      await ask(world, "DELETE", `tags/${TAG}`);
      assert.deepEqual(await world.lab.leftovers(), []);
    },
  },
];

/** Returns the hosts that answer ten requests to an address, sorted. @throws If a request is not answered. */
async function answers(url: string): Promise<string[]> {
  const seen = new Set<string>();
  for (let i = 0; i < 10; i++) {
    const response = await fetch(url, {
      signal: AbortSignal.timeout(5000),
      headers: { connection: "close" },
    });
    assert.equal(response.status, 200);
    seen.add((await response.text()).trim());
  }
  return [...seen].sort();
}
