import * as assert from "node:assert/strict";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { QUICK_IMAGE } from "../../../../lab/drivers";
import { forThisKernel } from "../../../../lab/engine/mesh";
import { pack } from "../../../package/consumer";
import { UserProject } from "../../clients/project";
import { Reader } from "../../clients/reader";
import { type Answers, CTRL_C } from "../../clients/terminal";
import { pageAt } from "../../clients/traffic";
import { provideBusybox } from "../../fixtures/public-images/images";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";

const ROOT = path.resolve(__dirname, "../../../..");

const IN_JAVASCRIPT = `const { SwarmCluster } = require("@pulumi/digitalocean-swarm");
const args = { region: "fra1", managers: { count: 1, image: "${QUICK_IMAGE}" }, firewall: { sshFrom: ["198.18.0.0/15"] } };
exports.clusterId = new SwarmCluster("swarm", args).clusterId;`;

const hello = async () => forThisKernel(await readFile(`${ROOT}/examples/hello/compose.yaml`, "utf8"));

/** Scenarios that install the package into empty projects outside the clone. */
export const INSTALLED: readonly Scenario[] = [
  {
    name: "installed: the template creates a cluster and deploys a compose file, with the package from the packed file",
    run: world =>
      UserProject.empty(world, async project => {
        await mkdir(world.dir, { recursive: true });
        const { file } = await pack(world.dir);
        await project.shell(`pulumi new ${ROOT}/template --generate-only --yes && cp ${file} .
          echo '  mine:dockerMirror: ${world.lab.dockerMirror}' >>Pulumi.dev.yaml`);
        provideBusybox(world);
        await writeFile(path.join(project.dir, "../compose.yaml"), await hello());
        await project.follow("Create the cluster", {
          SOURCE: path.basename(file),
          "YOUR.OWN.ADDRESS/32": "198.18.0.0/15",
        });
        assert.match(
          await project.shell("node_modules/.bin/digitalocean-swarm status"),
          /^1 manager[^]*app_web[^]*Nothing is wrong/,
        );
        await project.shell("pulumi destroy --skip-preview");
      }),
  },
  {
    name: "installed: init without a domain survives mistakes, and a colleague deploys its project",
    run: world => Reader.begin(world, reader => withoutDomain(world, reader)),
  },
  {
    name: "installed: `pulumi package add` works in a JavaScript project without a tsconfig.json",
    run: world =>
      UserProject.empty(world, async project => {
        await project.shell(`printf 'name: mine\\nruntime: nodejs\\n' >Pulumi.yaml
          echo '${IN_JAVASCRIPT}' >index.js
          npm init --yes && npm install @pulumi/pulumi@3.280.0
          npm_config_ignore_scripts=false pulumi package add ${ROOT}`);
        assert.match(String((await project.up({})).values.clusterId), /^\w{25}$/);
      }),
  },
];

async function withoutDomain(world: World, reader: Reader): Promise<void> {
  const init = (...answers: Answers) =>
    reader.paste("digitalocean-swarm init", [
      ...answers,
      [/API token: /, world.lab.token],
      [/(\]|for none\)): /, ""],
    ]);
  await mkdir(world.dir, { recursive: true });
  await reader.enter("../hello");
  await reader.paste(`npm install --global --ignore-scripts ${(await pack(world.dir)).file}`);
  await assert.rejects(init(), /has no compose.yaml/);

  await reader.save("compose.yaml", await hello());
  await reader.save("package.json", JSON.stringify({ type: "module", workspaces: ["*"] }));
  const commit =
    "git add --all && git -c user.name=me -c user.email=me@example.org commit --quiet --message one";
  await reader.run(`git init --quiet && ${commit}`);
  await world.lab.setFault({ method: "GET", path: "/v2/account$", status: 401, times: 1 });
  await assert.rejects(init([/Droplet size.*: /, CTRL_C]), /refuses this token[^]*error: interrupted/);
  await assert.rejects(init([/Installing the project/, CTRL_C]), /error: interrupted/);
  assert.equal(await reader.run("ls"), "compose.yaml\npackage.json");
  assert.match(await init(), /\$12 a month[^]*http:\/\/IP:80/);
  await assert.rejects(init(), /deploy already has a Pulumi project/);
  assert.equal(await reader.run("git status --porcelain"), "?? deploy/");

  await reader.run(`${commit} && git clone --quiet . ../colleague && rm -r deploy`);
  reader.workIn("../colleague/deploy");
  await reader.configure({ dockerMirror: world.lab.dockerMirror }, "prod");
  provideBusybox(world);
  const log = await reader.run(
    "npm ci --prefix . && pulumi stack select prod && pulumi up --yes --skip-preview",
  );
  const [url = ""] = /http:[\d/.]+:80/.exec(log.split("\n").slice(-24).join()) ?? [];
  assert.equal(await pageAt(url), "Hello from your swarm");
}
