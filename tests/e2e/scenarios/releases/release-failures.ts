import * as assert from "node:assert/strict";

import { deployDirectly, DirectStack, onThreeNodes, sideBySide } from "../../clients/direct-stack";
import { must } from "../../faults/fault";
import { newPassword } from "../../fixtures/app-stack";
import { sleeper } from "../../fixtures/workloads";
import { UPGRADED_FILES } from "./cases/upgraded-files";
import { errorAtPort } from "./cases/urls";
import { WORKERS } from "./cases/workers";

const FOREVER = "exec sleep 100000";
const QUICKLY = { restart_policy: { delay: "1s" } };
const script = (text: string, more: object = {}) => sleeper({ command: ["sh", "-c", text], ...more });
const version = (V: number, more: object = {}) => sleeper({ environment: { V }, ...more });

export const RELEASE_FAILURES = onThreeNodes(
  "release: each kind of failure has its reason, and only the release's own failures roll it back",
  async world => {
    // It needs port 80, which the firewall opens and a later case takes.
    await sideBySide(world, { "port-error": errorAtPort });
    await sideBySide(world, {
      ...WORKERS,
      ...UPGRADED_FILES,
      reasons: namesEachReason,
      bystander: ignoresEarlierFailure,
      "new-password": changesPasswordTogether,
      certain: endsAtCertainFailure,
      "failed-job": stopsFailedJob,
      "early-proxy": letsProxyWait,
    });
  },
);

async function namesEachReason(stack: DirectStack): Promise<void> {
  const fails = async (one: object, reason: RegExp, args = {}) =>
    assert.match(await stack.fails({ services: { one } }, args), reason);
  const missing = await stack.fails({
    services: { one: sleeper({ image: "nowhere/none:1", deploy: QUICKLY }) },
  });
  assert.match(
    missing,
    /_one cannot be started: (No such image|failed to resolve reference)[^]*If the image is private/,
  );
  assert.doesNotMatch(missing, /The pull failed: failed to resolve reference/);
  await fails(
    sleeper({ command: "true", restart: "always", deploy: QUICKLY }),
    /has exited 5 times: it is a server, and its command exits with status 0/,
  );
  await fails(
    script("exit 3", { restart: "no" }),
    /has failed, and will not be restarted: task: non-zero exit \(3\)/,
  );
  await fails(
    script("exit 3", { deploy: { ...QUICKLY, mode: "replicated-job" } }),
    /_one has .*: task: non-zero exit \(3\)/,
  );
  await fails(
    sleeper({ healthcheck: { test: "false" } }),
    /not healthy after 10 s .*its health check has not succeeded/,
    { seconds: 10 },
  );
  const invalid = await deployDirectly(stack.world, stack.name, {
    services: { one: sleeper({ image: "Capitals" }) },
  });
  assert.match(`${invalid.code} ${invalid.stderr}`, /^1 [^]*Docker refused the stack: .*Capitals/);
  const nowhere = sleeper({
    networks: ["outer"],
    deploy: { placement: { constraints: ["node.labels.gpu==yes"] } },
  });
  await stack.refuses(
    { services: { nowhere }, networks: { outer: { external: true } } },
    /- services.nowhere.* no node has node.labels.gpu==yes.*\s+- networks.outer: is external/,
  );
  assert.deepEqual(await stack.names("service"), []);
}

/** The application exits while its password is not that of the database. */
async function changesPasswordTogether(stack: DirectStack): Promise<void> {
  const secrets = ["password"];
  const services = {
    // The database needs 8 s before it listens.
    db: script("sleep 8; exec httpd -f -p 80 -h /run/secrets", {
      secrets,
      deploy: { endpoint_mode: "dnsrr" },
    }),
    app: script(`wget -qO- -T 2 db/password | cmp - /run/secrets/password && ${FOREVER}`, {
      secrets,
      deploy: { replicas: 2 },
    }),
  };
  for (const password of [newPassword(), newPassword()]) {
    await stack.deploy(stack.save({ services, secrets: { password: { file: "./password" } } }, { password }));
    assert.deepEqual(await stack.execInAll("app", "cat /run/secrets/password"), [password, password]);
  }
  assert.equal((await stack.names("secret")).length, 1);
}

async function stopsFailedJob(stack: DirectStack): Promise<void> {
  const file = (status: number) => ({
    services: { job: script(`exit ${status}`, { deploy: { mode: "replicated-job" } }), api: sleeper() },
  });
  await stack.deploy(file(0));
  assert.match(await stack.fails(file(1)), /_job ran 5 times and failed, so its service was removed/);
  assert.deepEqual(await stack.names("service"), ["api"]);
}

async function endsAtCertainFailure(stack: DirectStack): Promise<void> {
  const ports = [{ target: 80, published: 80, mode: "host" }];
  const own = { ports, deploy: { replicas: 3, update_config: { order: "start-first" } } };
  const taken = /_proxy finds no node: .*host-mode port already in use/;
  await stack.deploy({ services: { proxy: version(1, own) } });
  await stack.refuses(
    { services: { api: sleeper({ mem_reservation: "64g" }) } },
    /services.api: the service reserves more memory/,
  );
  const other = new DirectStack(stack.world, "same-port");
  assert.match(
    await other.fails({ services: { proxy: sleeper({ ports, deploy: { mode: "global" } }) } }),
    taken,
  );
  await stack.refuses({ services: { proxy: version(2, own) } }, /update_config.order: is `start-first`/);
}

async function ignoresEarlierFailure(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const file = (V: number) => ({
    services: {
      feed: script("while [ ! -e /outside/down ]; do sleep 1; done; exit 1", {
        volumes: ["/tmp:/outside:ro"],
      }),
      api: version(V),
    },
  });
  await stack.deploy(file(1));
  for (const node of world.nodes) await must(world, node, "touch /tmp/down");
  await world.eventually(60, "the feed to fail", async () =>
    assert.match(await world.onControl(`docker service ps ${name}_feed`), /Failed/),
  );
  assert.match(await stack.deploy(file(2)), /warning: \S+_feed is unchanged, and was already failing/);
  assert.equal(await stack.exec("api", "echo $V"), "2");

  // A service that has never been healthy is no such bystander.
  const never = new DirectStack(world, "never-healthy");
  for (const attempt of [1, 2])
    assert.match(await never.fails(file(attempt), { rollback: false }), /_feed has exited 5 times/);
}

/** A proxy without `depends_on` may exit until its upstream of a later stage is there. */
async function letsProxyWait(stack: DirectStack): Promise<void> {
  const services = {
    proxy: script(`wget -qO- -T 2 web/hostname && ${FOREVER}`, { deploy: QUICKLY }),
    // This one is slow, as the migration of a large table is.
    migrate: script("sleep 20"),
    web: script("exec httpd -f -p 80 -h /etc", {
      deploy: { endpoint_mode: "dnsrr" },
      depends_on: { migrate: { condition: "service_completed_successfully" } },
    }),
  };
  await stack.deploy({ services });
  await stack.container("proxy");
}
