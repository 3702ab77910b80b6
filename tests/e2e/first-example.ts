/** Sets up the README's first example. Only the domain and the registry's address differ from the printed text. */
import * as assert from "node:assert/strict";

import { ask, limitDroplets } from "./account-api";
import { labAuthority, provideProxy, PROXY, type Site } from "./https";
import { awaitingOnStock, provide } from "./images/images";
import { Outside } from "./outside";
import { Reader, readmeBlock } from "./reader";
import type { Storage } from "./storage";
import type { World } from "./world";

/** An application whose page lists the files of its image. Requests through the proxy get a 500 while /broken exists. */
const DOCKERFILE = `FROM debian:trixie-slim
RUN apt-get update && apt-get install --yes --no-install-recommends busybox curl
WORKDIR /app
COPY . .
RUN mkdir cgi-bin && install page.sh cgi-bin/index.cgi
STOPSIGNAL SIGKILL
CMD ["busybox", "httpd", "-f", "-p", "8000"]
`;
const PAGE = `#!/bin/sh
[ -e /broken ] && [ "$HTTP_HOST" = shop.example.org ] && printf 'Status: 500 Error\\r\\n'
printf 'Content-Type: text/plain\\r\\n\\r\\n'
ls /app
`;

export interface Example {
  readonly world: World;
  readonly reader: Reader;
  readonly outside: Outside;
  readonly site: Site;
  readonly compose: string;
  /** Runs a command of `digitalocean-swarm`, asserts its exit status, and returns what it has printed. */
  readonly swarm: (line: string, status?: number) => Promise<string>;
}

export async function withFirstExample(
  world: World,
  act: (example: Example) => Promise<void>,
  storage?: Storage,
): Promise<void> {
  await world.destroy();
  await provideProxy(world);
  await provide(world, "postgres", "17", /manager/);
  await ask(world, "POST", "domains", { name: "example.org" });
  await Outside.with(world, async outside => {
    await limitDroplets(world, 3);
    const textOf = (name: string) =>
      readmeBlock(`# ${name}\n`)
        .replaceAll("example.com", "example.org")
        .replaceAll("ghcr.io", outside.server);
    const follow = async (reader: Reader) => {
      for (const name of ["../shop/compose.yaml", "../shop/.dockerignore", "Pulumi.prod.yaml"])
        await reader.save(name, textOf(name));
      await reader.save("../shop/db.env", "POSTGRES_PASSWORD=a-long-password\n");
      await reader.save("../shop/Dockerfile", DOCKERFILE);
      await reader.save("../shop/page.sh", PAGE);
      await reader.configure("dockerMirror", world.lab.dockerMirror, "prod");
      const script = awaitingOnStock(...PROXY, "postgres:17") + outside.trust;
      await reader.configure("cloudInit", storage?.cloudInit(script) ?? script, "prod");
      await reader.paste(readmeBlock("pulumi login"));
      await reader.paste(readmeBlock("stack init prod"));
      const address = await reader.run("pulumi stack output ingressAddress");
      const site = { name: "shop.example.org", address, ca: await labAuthority(world) };
      const swarm = async (line: string, status = 0) => {
        const printed = await reader.run(`set +e; bin/digitalocean-swarm ${line} 2>&1; echo "exit $?"`);
        assert.ok(printed.endsWith(`exit ${status}`), printed);
        return printed;
      };
      await act({ world, reader, outside, site, swarm, compose: textOf("../shop/compose.yaml") });
    };
    await Reader.begin(world, follow, outside.env);
  });
  await ask(world, "DELETE", "domains/example.org");
}
