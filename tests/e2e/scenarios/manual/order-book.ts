/** A project like the tutorial's, without a build. Its one service stores an order for each request. */
import * as assert from "node:assert/strict";
import { mkdir } from "node:fs/promises";
import * as path from "node:path";

import { stringify } from "yaml";

import { quote } from "../../../../components/common/quote";
import { install, pack } from "../../../package/consumer";
import { ask } from "../../clients/account-api";
import { labAuthority, pageOf, provideProxy, PROXY, type Site } from "../../clients/https";
import { poll } from "../../clients/poller";
import { PASSPHRASE, Reader } from "../../clients/reader";
import { FIRST_PASSWORD, trusting } from "../../fixtures/first-example";
import { withHeartbeat } from "../../fixtures/heartbeat";
import { DOMAIN } from "../../fixtures/ingress-app/app";
import { awaiting } from "../../fixtures/public-images/images";
import { Storage } from "../../fixtures/storage";
import { shell } from "../../fixtures/workloads";
import type { World } from "../../runner/world";

const TEMPLATE = path.resolve(__dirname, "../../../../template");
/** In the lab, this image already has Docker. */
const IMAGE = "ubuntu-24-04-x64";
const SERVER = String.raw`mkdir -p /www/cgi-bin /data && cd /www && cat >cgi-bin/index.cgi <<'END'
#!/bin/sh
order=$(cat /proc/sys/kernel/random/uuid)
echo $order >>/data/orders && printf 'Content-Type: text/plain\r\n\r\n%s' $order
END
chmod +x cgi-bin/index.cgi && exec httpd -f -p 8000`;

/** Returns the compose file, with these keys in place of the service's own keys. */
export function composeFile(changes: object = {}): string {
  const db = shell(SERVER, {
    "x-ports": [`shop.${DOMAIN}:8000/https`],
    env_file: "db.env",
    volumes: ["data:/data"],
    ...changes,
  });
  return stringify({ services: { db }, volumes: { data: null } });
}

export class OrderBook {
  private constructor(
    public readonly world: World,
    public readonly reader: Reader,
    /** The secrets of the configuration, by key. */
    public readonly secrets: Readonly<Record<string, string>>,
  ) {}

  /** Deploys the project on one droplet, with an ingress, backups, alerts and deletion protection. */
  public static async with(world: World, act: (book: OrderBook) => Promise<void>): Promise<void> {
    await provideProxy(world, /manager/);
    await world.selection.once("domain", () => ask(world, "POST", "domains", { name: DOMAIN }));
    await mkdir(world.dir, { recursive: true });
    const env = await trusting(world, await labAuthority(world), await world.lab.visitorEnvironment());

    await Storage.with(world, storage =>
      withHeartbeat(world, pingUrl => {
        const secrets = {
          "digitalocean:token": world.lab.token,
          "volumeBackups.secretAccessKey": storage.forVolumes.secretAccessKey,
          "volumeBackups.password": "password-of-the-backups",
          "alerts.url": pingUrl,
        };
        const deployAndAct = async (reader: Reader) => {
          const book = new OrderBook(world, reader, secrets);
          reader.substitutes.set("debian-13-x64", IMAGE);
          await world.selection.once("project", () => book.create(storage));
          await act(book);
        };
        return Reader.begin(world, deployAndAct, env);
      }),
    );
  }

  private async create(storage: Storage): Promise<void> {
    const { world, reader } = this;
    const manifest = { private: true, main: "index.js", dependencies: { "@pulumi/pulumi": "3.280.0" } };
    await install(await pack(world.dir), path.join(reader.clone, "../shop/deploy"), manifest);
    await reader.enter("../shop/deploy");
    await reader.save("../compose.yaml", composeFile());
    await reader.paste(`export PULUMI_CONFIG_PASSPHRASE=${quote(PASSPHRASE)}`);
    await reader.run(`ln -s "$PWD/node_modules/.bin/digitalocean-swarm" "$npm_config_prefix/bin"
      cp ${quote(TEMPLATE)}/index.js . && sed '1c name: shop' ${quote(TEMPLATE)}/Pulumi.yaml >Pulumi.yaml
      pulumi login --local && pulumi stack init prod`);

    const { bucket, endpoint, accessKeyId } = storage.forVolumes;
    await reader.configure(
      {
        region: "fra1",
        managers: { count: 1, size: "s-1vcpu-2gb", image: IMAGE, cloudInit: awaiting(...PROXY) },
        cloudInit: storage.cloudInit(),
        firewall: { sshFrom: [`${await reader.run("curl https://api.ipify.org")}/32`] },
        ingress: { domains: [`shop.${DOMAIN}`], records: ["@"] },
        volumeBackups: { bucket, endpoint, accessKeyId },
        deletionProtection: true,
        stacks: { shop: { compose: "../compose.yaml" } },
      },
      "prod",
    );
    const secrets = Object.entries(this.secrets).map(pair => `--secret ${quote(pair.join("="))}`);
    await reader.run(`pulumi config set-all --path ${secrets.join(" ")}
      echo POSTGRES_PASSWORD=sample | pulumi config set --secret --path 'stacks.shop.storedFiles["../db.env"]'
      echo ${FIRST_PASSWORD} | digitalocean-swarm env set POSTGRES_PASSWORD`);
    await reader.swarm("deploy --yes");
  }

  /** Returns the site at the address of its one DNS record. */
  private async site(): Promise<Site> {
    const [record, ...others] = await this.records();
    assert.ok(record && others.length === 0, "the site must have exactly one A record");
    return { name: `shop.${DOMAIN}`, address: record.data, ca: await labAuthority(this.world) };
  }

  public async records(): Promise<{ id: number; data: string }[]> {
    const { domain_records: records } = await ask<{
      domain_records: { id: number; type: string; data: string }[];
    }>(this.world, "GET", `domains/${DOMAIN}/records`);
    return records.filter(({ type }) => type === "A");
  }

  /** Waits until the site confirms an order, and returns that order. */
  public async order(): Promise<string> {
    let order = "";
    await this.world.eventually(120, "the site to confirm an order", async () => {
      order = await pageOf(await this.site());
    });
    return order;
  }

  /** Returns the orders in the volume of the running service. */
  public async orders(): Promise<string[]> {
    return (await this.reader.run("digitalocean-swarm exec db cat /data/orders")).split("\n");
  }

  /** Asserts that a change loses no confirmed order, while a customer keeps ordering at the site's first address. */
  public async losesNoOrder(change: () => Promise<void>): Promise<void> {
    const confirmed = [await this.order()];
    const site = await this.site();
    const customer = poll(500, async () => void confirmed.push(await pageOf(site)));
    await change().finally(() => customer.stop());
    assert.ok(confirmed.length > 1, "the customer could not order during the change");
    confirmed.push(await this.order());

    const stored = new Set(await this.orders());
    assert.deepEqual(
      confirmed.filter(order => !stored.has(order)),
      [],
    );
  }
}
