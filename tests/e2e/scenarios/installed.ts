import * as assert from "node:assert/strict";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { forThisKernel } from "../../../lab/engine/mesh";
import { pack } from "../../package/consumer";
import { provideBusybox } from "../images/images";
import { UserProject } from "../project";
import type { Scenario } from "../scenario";

const ROOT = path.resolve(__dirname, "../../..");

const IN_JAVASCRIPT = `const { SwarmCluster } = require("@pulumi/digitalocean-swarm");
const args = { region: "fra1", managers: { count: 1 }, firewall: { sshFrom: ["198.18.0.0/15"] } };
exports.clusterId = new SwarmCluster("swarm", args).clusterId;`;

/** Scenarios that install the package into empty projects outside the clone. */
export const INSTALLED: readonly Scenario[] = [
  {
    name: "installed: the template creates a cluster and deploys a compose file, with the package from the packed file",
    run: world =>
      UserProject.empty(world, async project => {
        await mkdir(world.dir, { recursive: true });
        const { file } = await pack(world.dir);
        await project.shell(`pulumi new ${ROOT}/template --generate-only --yes && npm install ${file}`);
        await project.shell("sed -i 's/count: ./count: 1/' index.ts");
        await project.insert(
          "index.ts",
          /new SwarmCluster\(.*\{/,
          ` dockerMirror: "${world.lab.dockerMirror}",`,
        );
        provideBusybox(world);
        await writeFile(
          path.join(project.dir, "compose.yaml"),
          await forThisKernel(await readFile(`${ROOT}/examples/hello/compose.yaml`, "utf8")),
        );
        await project.shell(`sed -i 's/SwarmCluster }/SwarmCluster, SwarmStack }/' index.ts`);
        await project.insert(
          "index.ts",
          /^\}\);\n/m,
          `new SwarmStack("hello", { cluster: cluster.access, compose: "compose.yaml" });\n`,
        );
        await project.follow("Create the cluster", { "YOUR.OWN.ADDRESS/32": "198.18.0.0/15" });
        assert.match(
          await project.shell("node_modules/.bin/digitalocean-swarm status"),
          /^1 manager and 1 worker[^]*hello_web +all nodes[^]*Nothing is wrong/,
        );
        await project.shell("pulumi destroy --skip-preview");
      }),
  },
  {
    name: "installed: `pulumi package add` works in a JavaScript project without a tsconfig.json",
    run: world =>
      UserProject.empty(world, async project => {
        await project.shell(`printf 'name: mine\\nruntime: nodejs\\n' >Pulumi.yaml
          echo '${IN_JAVASCRIPT}' >index.js
          npm init --yes && npm install @pulumi/pulumi@3.248.0
          npm_config_ignore_scripts=false pulumi package add ${ROOT}`);
        assert.match(String((await project.up({})).values.clusterId), /^\w{25}$/);
      }),
  },
];
