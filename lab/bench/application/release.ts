/**
 * Measures how long it takes to deploy a new image for one service of a stack. For comparison, the benchmark alternates
 * between deploying with `pulumi up` and with `docker stack deploy`.
 */
import { markdownTable, median, spread } from "../table";
import { IDLE, type Site, timed } from "./site";

const PORTS = { shop: 8001, rival: 8002 };
const ROUNDS = 3;

/** Runs the benchmark for each number of services in `sizes`, and returns the results as a table. */
export async function measureRelease(
  site: Site,
  sizes: readonly number[],
  say: (line: string) => void,
): Promise<string> {
  const [manager, worker] = site.nodes;
  let version = 0;
  /** Builds a new version of the web image, deploys it, and checks that the service responds with the new version. */
  async function release<Result>(
    stack: keyof typeof PORTS,
    size: number,
    deploy: (compose: object) => Promise<Result>,
    isChain = false,
  ): Promise<Result> {
    const image = `web:${++version}`;
    await site.run(
      worker,
      `docker run --name page ${IDLE.image} sh -c 'echo ${image} >/page' && docker commit page ${image} && docker rm page`,
    );
    const web = {
      ...IDLE,
      image,
      command: "httpd -f -p 80 -h /",
      // Publish in host mode, because the routing mesh needs IPVS, which this machine's kernel may lack.
      ports: [{ target: 80, published: PORTS[stack], mode: "host" }],
      deploy: { placement: { constraints: [`node.hostname == ${worker.hostname}`] } },
    };
    const result = await deploy(composeOf(web, size, isChain));
    const page = await site.run(worker, `curl --silent --fail --max-time 5 127.0.0.1:${PORTS[stack]}/page`);
    if (page !== image) throw new Error(`the stack ${stack} serves the version ${page} instead of ${image}`);
    return result;
  }
  const byHand = (compose: object): Promise<number> =>
    timed(() => site.run(manager, "docker stack deploy --detach=false -c - rival", JSON.stringify(compose)));
  async function ours(compose: object): Promise<{ steps: number; pulumi: number }> {
    const { steps, seconds } = await site.deploy(compose);
    const own = steps.filter(({ urn, op }) => op !== "same" && /-stack-(scripts|deploy)$/.test(urn));
    const span = Math.max(...own.map(({ ended }) => ended)) - Math.min(...own.map(({ started }) => started));
    return { steps: span / 1000, pulumi: seconds - span / 1000 };
  }

  const rows: (string | number)[][] = [];
  for (const size of sizes) {
    const rounds: Record<"steps" | "staged" | "pulumi" | "docker", number>[] = [];
    // The first round creates the services, and is not counted.
    for (let round = 0; round <= ROUNDS; round++) {
      const times = {
        ...(await release("shop", size, ours)),
        docker: await release("rival", size, byHand),
        staged: (await release("shop", size, ours, true)).steps,
      };
      say(`${size} services: ${JSON.stringify(times)}`);
      if (round > 0) rounds.push(times);
    }
    const all = (key: keyof (typeof rounds)[number]): number[] => rounds.map(round => round[key]);
    const ratio = (median(all("steps")) / median(all("docker"))).toFixed(2);
    rows.push([
      size,
      spread(all("steps")),
      spread(all("docker")),
      ratio,
      spread(all("staged")),
      spread(all("pulumi")),
    ]);
  }
  return markdownTable(
    [
      "services",
      "deployment steps, s",
      "`docker stack deploy`, s",
      "ratio",
      "deployment with `depends_on`, s",
      "Pulumi's overhead, s",
    ],
    rows,
  );
}

/**
 * Returns a compose file with `size` services: idle services, followed by `web`. If `isChain` is set, each service has a
 * `depends_on` for the previous service.
 */
function composeOf(web: object, size: number, isChain: boolean): object {
  const services = Array.from({ length: size }, (_, i): [string, object] => {
    const order = isChain && i > 0 ? { depends_on: [`idle-${i - 1}`] } : {};
    return i === size - 1 ? ["web", { ...web, ...order }] : [`idle-${i}`, { ...IDLE, ...order }];
  });
  return { services: Object.fromEntries(services) };
}
