/** What the last state says about the Commands of a swarm. */
import { type LastState, lastState } from "./read";

/** The outputs of a Command, or of a copy of files. */
export interface CommandOutputs {
  readonly create: string;
  readonly update: string;
  readonly delete: string;
  readonly stdin: string;
  readonly triggers: readonly string[];
  readonly connection: { readonly host?: string; readonly port?: number; readonly user?: string };
  readonly remotePath: string;
}

/** What has run on a node. */
export interface LastNode {
  /** `asked` is `generation` and `reconcile`. The joins of the released commits have no `imageDays`. */
  readonly join?: { readonly identity?: string; readonly asked: string; readonly imageDays?: number };
  /** The last change of `imageCleanup` after the join. */
  readonly cleanup?: { readonly identity?: string; readonly imageDays?: number };
  /** The path of its copy of the scripts. */
  readonly copiedTo?: string;
  /** The triggers of its last software update. */
  readonly updatedFor: readonly string[];
}

/** The Command that takes a node out of a swarm. */
export interface LastLeave {
  readonly name: string;
  readonly identity: string;
  readonly nodeId: string;
  /** Whether it has its script in the state, as those of 6a7ebbe and 05cfbd2 have. Such a script knows nothing of data. */
  readonly isUnguarded: boolean;
  /** Whether it belongs to a swarm that was given up, and whose records of data are lost. */
  readonly isOfAnotherSwarm: boolean;
}

/** The Commands of a swarm. Their names are without the swarm's name that they begin with. */
export class LastSwarm {
  private readonly commands: ReadonlyMap<string, Partial<CommandOutputs>>;
  private readonly copies: ReadonlyMap<string, Partial<CommandOutputs>>;
  private readonly notes: ReadonlyMap<string, Partial<CommandOutputs>>;

  public constructor(
    state: LastState,
    private readonly stem: string,
  ) {
    this.commands = state.byName("Command");
    this.copies = state.byName("CopyToRemote");
    this.notes = state.byName("local Command");
  }

  public node(name: string): LastNode {
    const [joined, cleaned] = [this.command(`${name}-join`), this.command(`${name}-image-cleanup`)];
    const ranWith = ({ triggers = [], stdin }: Partial<CommandOutputs>) => ({
      identity: triggers[0],
      imageDays: valuesIn(stdin).image_days as number | undefined,
    });
    return {
      // Joins of 6a7ebbe have no trigger for `generation` and `reconcile`.
      join: joined && { ...ranWith(joined), asked: joined.triggers?.[1] ?? "0 " },
      cleanup: cleaned && ranWith(cleaned),
      copiedTo: this.copies.get(`${this.stem}-${name}-scripts`)?.remotePath,
      updatedFor: this.triggersOf(`${name}-update`) ?? [],
    };
  }

  /** Returns the triggers with which a Command has run. */
  public triggersOf(name: string): readonly string[] | undefined {
    return this.command(name)?.triggers;
  }

  /** Returns the settings that were noted under a name. */
  public noted(name: string): readonly unknown[] | undefined {
    return this.notes.get(`${this.stem}-${name}-settings`)?.triggers;
  }

  /** Returns the stdin with which a pool was reconciled. */
  public sentTo(pool: string): string | undefined {
    return this.command(`${pool}-reconcile`)?.stdin;
  }

  /** Whether the join tokens or the root CA have been replaced. */
  public get hasRotated(): boolean {
    return this.command("rotation")?.create !== undefined;
  }

  /** The Commands with which 6a7ebbe rotated. Those of later versions have an `update`. */
  public get formerRotations(): string[] {
    return ["ca-rotation", "worker-token-rotated", "manager-token-rotated"].filter(name => {
      const rotation = this.command(name);
      return rotation !== undefined && rotation.update === undefined;
    });
  }

  /** The IDs of the nodes whose hosts were last reported as gone for good. */
  public get goneNodes(): string[] {
    return this.triggersOf("data")?.[1]?.split(" ").filter(Boolean) ?? [];
  }

  /** Returns whether the Command that takes a node out knows nothing of data. */
  public isUnguarded(node: string): boolean {
    return this.command(`${node}-leave`)?.delete?.includes("leave.py") === false;
  }

  /** Returns the Commands that take nodes out of this swarm, or out of one that it has followed. */
  public leaves(clusterId: string): LastLeave[] {
    return [...this.commands]
      .filter(([name]) => name.startsWith(`${this.stem}-`) && name.endsWith("-leave"))
      .flatMap(([whole, leave]) => {
        const name = whole.slice(this.stem.length + 1, -"-leave".length);
        const [identity = "", nodeId = ""] = leave.triggers ?? [];
        const isOfAnotherSwarm = !leave.stdin?.includes(clusterId);
        // The name of another cluster in the program may begin with this one's.
        if (isOfAnotherSwarm && !leave.delete?.endsWith(`leave.py ${name}`)) return [];
        return [{ name, identity, nodeId, isUnguarded: this.isUnguarded(name), isOfAnotherSwarm }];
      });
  }

  private command(name: string): Partial<CommandOutputs> | undefined {
    return this.commands.get(`${this.stem}-${name}`);
  }
}

/** Returns the facts about the swarm of this name. */
export async function lastSwarm(name: string): Promise<LastSwarm> {
  return new LastSwarm(await lastState(), name);
}

/** Returns the values that a script got on stdin: JSON, or in 6a7ebbe and 05cfbd2 lines of `KEY='value'` before the script. */
export function valuesIn(stdin: unknown): Readonly<Record<string, string | number | undefined>> {
  // The commands read a state whose secrets are still encrypted.
  if (typeof stdin !== "string") return {};
  if (stdin.startsWith("{")) return JSON.parse(stdin) as Record<string, string | number>;
  const lines = [...stdin.matchAll(/^([A-Z_]+)='([^']*)'/gm)].reverse();
  return Object.fromEntries(lines.map(([, key = "", value]) => [key.toLowerCase(), value]));
}
