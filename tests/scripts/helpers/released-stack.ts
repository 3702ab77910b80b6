/** A stack on the fake engine, for the real scripts of deployments and commands. */
import { createHash } from "node:crypto";

import type { Release } from "../../../commands/inspect/releases";
import { type Request, toPythonCall } from "../../../commands/remote/requests";
import type { Services } from "../../layouts";
import { stackInput } from "../../stack-input";
import { swarmWith } from "./data-host";
import { type Outcome, SCRIPTS } from "./fake-host";

export class Shop {
  public readonly host = swarmWith();
  public readonly specs = this.host.engine.specs;
  /** The text of app.env. */
  public env = "";
  /** The compose file's volumes. */
  public volumes: object = { files: null, rows: null };

  /** The sources of `built/app:2-scaled` are those of `built/app:2`. */
  public deploy(services: Services, more: object = {}): Promise<Outcome> {
    const { host } = this;
    host.write("app/compose.yaml", JSON.stringify({ services, volumes: this.volumes }));
    host.write("app/app.env", this.env);
    const images = Object.values(services).map(({ image }) => image);
    for (const image of images)
      host.engine.objects.registry[image] = `sha256:${createHash("sha256").update(image).digest("hex")}`;

    const built = images.filter(image => image.startsWith("built/"));
    const sources = Object.fromEntries(built.map(image => [image, image.replace(/-.*/, "")]));
    const input = stackInput("shop", host.path("app/compose.yaml"), { seconds: 60, built, sources, ...more });
    const line = `mkdir -p swarm-stacks/shop && cd swarm-stacks/shop && python3 -ES ${SCRIPTS}/deploy-stack.py shop`;
    return host.bash(["-c", line], input, { PYTHONPATH: SCRIPTS });
  }

  /** Runs a deployment that must succeed, and returns its log. */
  public async release(services: Services, more?: object): Promise<string> {
    const { code, stderr } = await this.deploy(services, more);
    if (code !== 0) throw new Error(stderr);
    return stderr;
  }

  /** Returns all that the manager's part of a command prints. */
  public async command(request: Request, ...answers: string[]): Promise<string> {
    // A takeover waits for another process, so the test's clock must not use up its time.
    this.host.write("main.py", "from cli import main, stack\nstack.COPY_SECONDS = 10**7\nmain.main()");
    const lines = [JSON.stringify(toPythonCall(request)), ...answers, ""].join("\n");
    const { stdout, stderr } = await this.host.bash(["-c", "python3 -ES main.py"], lines, {
      PYTHONPATH: SCRIPTS,
    });
    if (stderr.includes("Traceback")) throw new Error(stderr);
    return stdout + stderr;
  }

  public rollBack(options: { to?: number; include?: string[] } = {}, answer?: string): Promise<string> {
    const request = {
      action: "rollback",
      stack: "shop",
      who: "Ada",
      asks: Boolean(answer),
      ...options,
    } as const;
    return this.command(request, ...(answer ? [answer] : []), "go");
  }

  public async live(): Promise<Release | undefined> {
    return (JSON.parse(await this.command({ action: "releases" })) as { releases: Release[] }).releases[0];
  }

  /** By the service's key. */
  public get images(): Record<string, string> {
    return Object.fromEntries(
      [...this.specs.all].map(([name, { Spec }]) => [
        name.slice("shop_".length),
        Spec.TaskTemplate.ContainerSpec.Image.replace(/@.*/, ""),
      ]),
    );
  }

  public get web() {
    return this.specs.all.get("shop_web")?.Spec.TaskTemplate.ContainerSpec;
  }
}

export async function released(...versions: Services[]): Promise<Shop> {
  const shop = new Shop();
  for (const services of versions) await shop.release(services);
  return shop;
}

export const web = (version: number | string, more: object = {}): Services => ({
  web: { image: `built/app:${version}`, restart: "always", env_file: "app.env", ...more },
});

/** A server with both kinds of migration, and a worker. */
export const withMigrations = (version: number | string, more: object = {}): Services => ({
  ...web(version, {
    pre_start: [{ command: "true" }],
    depends_on: { migrate: { condition: "service_completed_successfully" } },
    ...more,
  }),
  migrate: { image: `built/app:${version}`, command: "true", env_file: "app.env" },
  worker: { image: `built/app:${version}`, depends_on: ["web"] },
});
