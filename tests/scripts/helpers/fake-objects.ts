/** The networks, configs, secrets and images of the fake engine, and what registries have. */
import { refuse } from "./engine-objects";

type Kind = "networks" | "configs" | "secrets";

export class FakeObjects {
  public readonly networks: Record<string, object> = {
    ingress: { Id: "ingress", Name: "ingress", Scope: "swarm", IPAM: {} },
  };
  public readonly configs: Record<string, object> = {};
  public readonly secrets: Record<string, object> = {};
  /** The digest of each image that a registry has, or the registry's refusal. */
  public readonly registry: Record<string, string | Error> = {};
  /** The paths of the VOLUME instructions of each image that has some. */
  public readonly imageVolumes: Record<string, readonly string[]> = {};
  /** The repositories whose images this host lacks. It has all other images. */
  public readonly missingImages = new Set<string>();
  /** The logins that lookups have carried. */
  public readonly logins: object[] = [];
  public images: object[] = [];
  /** The IDs of the images that containers use. */
  public inUse: string[] = [];

  /** Returns the PID of a container on this host. By default, those of tasks are on other nodes. */
  public pidOf: (container: string) => number | undefined = () => undefined;

  public constructor(
    private readonly changed: (what: string) => void,
    private readonly specsAsText: () => string,
  ) {}

  /** Returns whether a path is about these objects. */
  public has(path: string): boolean {
    return /^\/(networks|configs|secrets|distribution|images|containers)\b/.test(path);
  }

  public route(method: string, path: string, body: string, query: URLSearchParams): unknown {
    const [, kind = "", ...rest] = decodeURIComponent(path).split("/");
    const name = rest.join("/");
    if (kind === "distribution") return this.lookUp(name.replace(/\/json$/, ""));
    if (kind === "containers" && name !== "json") return this.inspectContainer(rest[0] ?? "");
    if (kind === "containers") return this.inUse.map(ImageID => ({ ImageID }));
    if (kind === "images" && name.endsWith("/json")) return this.inspectImage(name.replace(/[:@/].*/, ""));
    if (method === "GET") return kind === "images" ? this.images : this.list(kind as Kind, query);
    if (method === "DELETE") {
      if (["Config", "Secret"].some(word => this.specsAsText().includes(`"${word}Name":"${name}"`)))
        throw refuse(`${name} is in use`, 400);
      this.changed(`remove ${kind} ${name}`);
      if (kind !== "images") Reflect.deleteProperty(this[kind as Kind], name);
      return undefined;
    }
    const Spec = JSON.parse(body) as { Name: string };
    const network = { IPAM: { Config: [{ Subnet: "10.0.1.0/24" }] }, ...Spec, Id: Spec.Name, Scope: "swarm" };
    this[kind as Kind][Spec.Name] =
      kind === "networks" ? network : { ID: Spec.Name, Version: { Index: 1 }, Spec };
    return { ID: Spec.Name };
  }

  private list(kind: Kind, query: URLSearchParams): object[] {
    const { label = [] } = JSON.parse(query.get("filters") ?? "{}") as { label?: string[] };
    return Object.values(this[kind]).filter((entry: { Spec?: { Labels?: Record<string, string> } }) => {
      const labels = Object.entries(entry.Spec?.Labels ?? {}).flatMap(([key, value]) => [
        key,
        `${key}=${value}`,
      ]);
      return kind === "networks" || label.every(wanted => labels.includes(wanted));
    });
  }

  private inspectContainer(id: string): object {
    const Pid = this.pidOf(id);
    if (Pid === undefined) throw refuse("No such container", 404);
    const time = new Date().toISOString();
    return {
      State: { Pid, StartedAt: time, FinishedAt: time },
      Config: {},
      NetworkSettings: { Networks: {} },
    };
  }

  private inspectImage(repository: string): object {
    if (this.missingImages.has(repository)) throw refuse("No such image", 404);
    return {
      Config: { Volumes: Object.fromEntries((this.imageVolumes[repository] ?? []).map(path => [path, {}])) },
    };
  }

  private lookUp(image: string): object {
    const digest = this.registry[image] ?? new Error("manifest unknown");
    if (digest instanceof Error) throw refuse(digest.message);
    return { Descriptor: { digest } };
  }
}
