/** The resources of a Pulumi state. The CLI uses this file too, so it must not load Pulumi's SDK, which is slow. */
import type { Renaming } from "./renaming";

export type OutputsByUrn = Readonly<Record<string, { readonly outputs?: object }>>;

/** A resource as `pulumi stack export` prints it. */
export interface Exported {
  readonly urn: string;
  readonly delete?: boolean;
  /** Whether Pulumi only reads the resource, and never deletes it. */
  readonly external?: boolean;
  readonly protect?: boolean;
  readonly retainOnDelete?: boolean;
  readonly replacementTrigger?: unknown;
  readonly type?: string;
  readonly inputs?: Readonly<Record<string, unknown>>;
  readonly outputs?: object;
  readonly id?: string;
}

/** The `deployment` that `pulumi stack export` prints. */
export interface ExportedState {
  readonly resources?: readonly Exported[];
}

/**
 * A resource in the last state. Any output may be missing, because another version of the package may have written the
 * state.
 */
export interface LastResource<Outputs> {
  readonly urn: string;
  readonly name: string;
  readonly outputs: Partial<Outputs>;
}

/** What {@link LastState.renamed} has changed. */
interface Renamed {
  readonly renamings: readonly Renaming[];
  /** The stored URN of each renamed resource, by its current URN. */
  readonly formerUrns: ReadonlyMap<string, string>;
}

/** The resources in the last state, excluding replaced resources that are pending deletion. */
export class LastState {
  private readonly byType = new Map<string, LastResource<object>[]>();

  /**
   * Indexes the resources by the last part of their type, such as `Droplet`.
   * @param readError - Why the state could not be read. If this is set, `resources` is empty.
   * @param renaming - Set by {@link renamed}.
   */
  public constructor(
    private readonly resources: OutputsByUrn,
    public readonly readError?: string,
    private readonly renaming: Renamed = { renamings: [], formerUrns: new Map() },
  ) {
    for (const [urn, { outputs = {} }] of Object.entries(resources)) {
      // A URN has the form `urn:pulumi:STACK::PROJECT::TYPES::NAME`.
      const [, , types = "", ...name] = urn.split("::");
      const type = types.slice(types.lastIndexOf(":") + 1);
      const key = types.includes("command:local:") ? `local ${type}` : type;
      if (!this.byType.has(key)) this.byType.set(key, []);
      this.byType.get(key)?.push({ urn, name: name.join("::"), outputs });
    }
  }

  /**
   * Returns the resources of a type that this package has registered.
   *
   * @param type - The last part of the type name, such as `Droplet`. Pass `local Command` for Commands that run on this
   * machine.
   */
  public all<Outputs>(type: string): readonly LastResource<Outputs>[] {
    return (this.byType.get(type) ?? []).filter(({ urn }) => urn.includes("digitalocean-swarm:index:"));
  }

  /** Returns the outputs of this package's resources of one type, keyed by resource name. */
  public byName<Outputs>(type: string): ReadonlyMap<string, Partial<Outputs>> {
    return new Map(this.all<Outputs>(type).map(({ name, outputs }) => [name, outputs]));
  }

  public outputsOf<Outputs>(urn: string): Partial<Outputs> {
    return this.resources[urn]?.outputs ?? {};
  }

  public has(urn: string): boolean {
    return urn in this.resources;
  }

  /** Returns whether any resource has this ID, even a resource of the user's own. */
  public hasId(id: string): boolean {
    return Object.values(this.resources).some(
      ({ outputs }) => outputs && "id" in outputs && outputs.id === id,
    );
  }

  /** Returns whether any resource has this IP address in an output such as `ipv4Address` or `publicIp`. */
  public hasAddress(address: string): boolean {
    return Object.entries(this.resources).some(
      ([urn, { outputs = {} }]) =>
        !urn.includes("::pulumi:pulumi:Stack::") &&
        Object.entries(outputs).some(([key, value]) => /^ip|Ip/.test(key) && value === address),
    );
  }

  public get urns(): string[] {
    return Object.keys(this.resources);
  }

  /** Returns this state with the current URNs of one component's resources. */
  public renamed(renamings: readonly Renaming[]): LastState {
    const resources: Record<string, OutputsByUrn[string]> = {};
    const formerUrns = new Map<string, string>();
    for (const [storedUrn, resource] of Object.entries(this.resources)) {
      const urn = renamings.map(renaming => renaming.urnOf(storedUrn)).find(Boolean);
      // Pulumi ignores an alias if the state has the current URN.
      const isRenamed = urn !== undefined && !this.has(urn) && !formerUrns.has(urn);
      if (isRenamed) formerUrns.set(urn, storedUrn);
      resources[isRenamed ? urn : storedUrn] = resource;
    }

    return new LastState(resources, this.readError, { renamings, formerUrns });
  }

  /** Applies this state's renamings to another state. */
  public renameAlike(other: LastState): LastState {
    return other.renamed(this.renaming.renamings);
  }

  /** Returns the current name of a resource whose stored name is part of an output. */
  public currentName(storedName: string): string {
    return this.renaming.renamings.map(renaming => renaming.nameOf(storedName)).find(Boolean) ?? storedName;
  }

  /** The stored names of the renamed component. */
  public get formerNames(): string[] {
    return this.renaming.renamings.map(({ former }) => former.name);
  }

  /** Returns the stored URN of a renamed resource, given the resource's full type and its current name. */
  public formerUrnOf(type: string, name: string): string | undefined {
    return [...this.renaming.formerUrns].find(([urn]) => urn.endsWith(`$${type}::${name}`))?.[1];
  }

  /** The API tokens that the DigitalOcean providers have stored. */
  public get apiTokens(): string[] {
    const providers: readonly LastResource<{ token: string }>[] = this.byType.get("digitalocean") ?? [];
    return providers.flatMap(({ outputs }) => outputs.token ?? []);
  }

  /** The outputs of the stack. */
  public get outputs(): Readonly<Record<string, unknown>> {
    return {
      ...this.byType.get("Stack")?.find(({ urn }) => urn.includes("::pulumi:pulumi:Stack::"))?.outputs,
    };
  }
}

/** Indexes the resources of an exported state by URN, excluding replaced resources that are pending deletion. */
export function byUrn(resources: readonly Exported[]): OutputsByUrn {
  return Object.fromEntries(
    resources.filter(resource => !resource.delete).map(resource => [resource.urn, resource]),
  );
}
