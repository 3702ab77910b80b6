/** Faults in the DigitalOcean account. */
import * as assert from "node:assert/strict";

import { execa } from "execa";

import { QUICK_IMAGE } from "../../../../../lab/drivers";
import { CliDriver } from "../../../../../lab/drivers/cli";
import { ask, askToAct } from "../../../clients/account-api";
import { command, startCommand } from "../../../clients/commands";
import { hasFile } from "../../../fixtures/data";
import { DOMAIN } from "../../../fixtures/ingress-app/app";
import { type Case, type Cases, casesOf, type Fault, reportedProblems } from "../../../fixtures/status-cases";
import type { Cluster } from "../../../fixtures/status-cluster";
import { workers } from "../../cluster/configs";
import { dropletOf, editBalancer, editFirewall } from "./console";

const TOKEN = "digitalocean:token";
const EVERYBODY = { addresses: ["0.0.0.0/0", "::/0"] };

/** The repair of a fault whose advice is a command of Pulumi. */
const BY_PULUMI: Pick<Fault, "follow" | "undo"> = {
  follow: (cluster, problems) => cluster.runAdvisedPulumi(problems),
  undo: cluster => cluster.deploy({}, { refresh: true }),
};

const expireToken: Case = ({ world, config }) => world.lab.behave({ expiredTokens: [String(config[TOKEN])] });
const setNewToken: Case = cluster => cluster.configure({ [TOKEN]: `token-${Date.now()}` });

const EDITS = casesOf({
  "firewall-edited": {
    inject: ({ world }) =>
      editFirewall(world, rules => ({
        inbound_rules: [
          ...rules.inbound_rules.filter(({ ports }) => ports !== "4789"),
          { protocol: "tcp", ports: "all", sources: EVERYBODY },
        ],
        outbound_rules: rules.outbound_rules.filter(({ protocol }) => protocol !== "icmp"),
      })),
    says: [
      /Missing: inbound 4789\/udp from the tag \S+; outbound icmp to 0.0.0.0\/0, ::\/0\./,
      /Added: inbound 1-65535\/tcp from 0.0.0.0\/0, ::\/0\./,
    ],
    ...BY_PULUMI,
  },

  "address-denied": {
    inject: ({ world }) =>
      editFirewall(world, rules => ({
        ...rules,
        inbound_rules: [
          ...rules.inbound_rules,
          { action: "deny", protocol: "tcp", ports: "22", sources: { addresses: ["198.51.100.9"] } },
        ],
      })),
    says: [/Added: a rule that denies inbound 22\/tcp from 198.51.100.9\./, /a separate firewall/],
    ...BY_PULUMI,
  },

  leftovers: {
    async inject({ world }) {
      const { firewall } = await ask<{ firewall: object }>(
        world,
        "GET",
        `firewalls/${world.output("firewallId")}`,
      );
      await ask(world, "POST", "firewalls", { ...firewall, name: "swarm-1111111" });
      const droplet = {
        region: "fra1",
        size: "s-1vcpu-1gb",
        image: QUICK_IMAGE,
        tags: [world.output("tag")],
      };
      await ask(world, "POST", "droplets", { ...droplet, name: world.node("manager-0").hostname });
    },
    says: [/the droplet swarm-manager-0-\w+ \(\d+\) .* is billed/, /the firewall swarm-1111111 is a copy/],
    problems: 2,
    async follow({ world }) {
      assert.ok(world.driver instanceof CliDriver);
      const commands = (await command(world, "orphans", 1)).match(/^.*curl -X DELETE.*$/gm) ?? [];
      assert.equal(commands.length, 2);
      for (const line of commands) await execa("bash", ["-c", line], world.driver.place);
    },
  },

  "balancer-edited": {
    inject: ({ world }) =>
      editBalancer(world, ({ forwarding_rules: rules }) => ({
        forwarding_rules: rules.map(rule => (rule.entry_port === 443 ? { ...rule, target_port: 81 } : rule)),
        tag: "",
      })),
    says: [
      /the load balancer \S+ was changed/,
      /Missing: the rule from 443\/https to 8480\/http with the certificate \S+; the target tag/,
      /Added: the rule from 443\/https to 81\/http/,
    ],
    ...BY_PULUMI,
  },

  "record-replaced": {
    async inject({ world }) {
      const path = `domains/${DOMAIN}/records`;
      const listed = await ask<{ domain_records: { id: number; name: string }[] }>(world, "GET", path);
      await ask(world, "DELETE", `${path}/${listed.domain_records.find(({ name }) => name === "@")?.id}`);
      await ask(world, "POST", path, { type: "A", name: "@", data: "192.0.2.9" });
    },
    says: [
      /the DNS name example.org was changed.*Missing: the A record [\d.]+ Added: the A record 192.0.2.9/,
    ],
    async follow(cluster, problems) {
      const [, domain, id] = /`doctl compute domain records delete (\S+) (\d+)`/.exec(problems) ?? [];
      await ask(cluster.world, "DELETE", `domains/${domain}/records/${id}`);
      await cluster.runAdvisedPulumi(problems);
    },
  },

  "renewal-failed": {
    async inject({ world }) {
      await world.lab.behave({ certificatesFail: true });
      await world.lab.behaveAsUsual();
    },
    says: [/DigitalOcean could not issue or renew the certificate/],
    ...BY_PULUMI,
  },

  "token-expired": {
    inject: expireToken,
    says: [/the API token has expired or was revoked\.\s+Create a token .* and deploy/],
    async follow(cluster) {
      const { all: refusal } = await startCommand(cluster.world, ["deploy", "--yes"], {
        env: cluster.env,
      });
      cluster.world.report(refusal);
      assert.match(refusal, /the API token has expired or was revoked/);
      assert.doesNotMatch(refusal, /scope/);

      await setNewToken(cluster);
      await reportedProblems(cluster, {
        says: [/state still has an API token that has expired.*\s+Deploy once/],
      });
      await command(cluster.world, "deploy --yes", 0, { env: cluster.env });
    },
    undo: ({ world }) => world.lab.behaveAsUsual(),
  },
});

/** Backups from the console are no problem, and survive a refresh. Backups from the pool end with their setting. */
async function backups(cluster: Cluster): Promise<void> {
  const { world } = cluster;
  const areOn = async (node: string) => (await dropletOf(world, node)).features.includes("backups");
  await cluster.deploy({ workers: workers(2, { nodes: { 1: { backups: true } } }) });
  const { path } = await dropletOf(world, "worker-0");
  await askToAct(world, path, { type: "enable_backups" });
  await ask(world, "POST", "tags", { name: "audited" });
  const resources = [{ resource_type: "droplet", resource_id: path.split("/")[1] }];
  await ask(world, "POST", "tags/audited/resources", { resources });
  await cluster.isClean();

  // The refresh removes the tag, so it also updates the droplet.
  const log = await cluster.runAdvisedPulumi("`pulumi up --refresh`", { previews: true });
  assert.match(log, /these tags were added to worker-0 outside of Pulumi: audited/);
  assert.doesNotMatch(log, /~backups|-backups/);
  assert.deepEqual([await areOn("worker-0"), await areOn("worker-1")], [true, true]);

  await cluster.deploy({ workers: workers(2) });
  assert.deepEqual([await areOn("worker-0"), await areOn("worker-1")], [true, false]);
  await ask(world, "DELETE", "tags/audited");
}

export const ACCOUNT_FAULTS: Cases = { ...EDITS, backups };

/** This case forms a new swarm, so it runs last. */
export const LOST_MANAGER: Cases = casesOf({
  "token-expired-manager-gone": {
    async inject(cluster) {
      await expireToken(cluster);
      await setNewToken(cluster);
      await cluster.world.lab.deleteDroplet(cluster.world.node("manager-0").hostname);
    },
    says: [
      /raise swarm.generation by one, and run `pulumi up --refresh --run-program`/,
      /still has an API token/,
    ],
    problems: 2,
    async follow(cluster, problems) {
      const { world, config, env } = cluster;
      // A refused preview does not store the token, so its advice needs the same flag.
      await assert.rejects(world.driver.preview(world.config(config), { env }), ({ log }: { log: string }) =>
        log.includes("`pulumi up --refresh --run-program`"),
      );

      const { generation = 0, ...swarm } = (config.swarm ?? {}) as { generation?: number };
      await cluster.configure({ swarm: { ...swarm, generation: generation + 1 } });
      await cluster.runAdvisedPulumi(problems, { previews: true });
      // A plain refresh works again.
      await cluster.deploy({}, { refresh: true });
      await hasFile(world, "shop_db");
    },
  },
});
