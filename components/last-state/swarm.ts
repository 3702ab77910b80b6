/** Extracts facts about a swarm's Command resources from the Pulumi state saved by the last update. */
import { COMMAND_NAMES, legacyNameOf } from "./command-names";
import { type CommandOutputs, type LastLogin, valuesIn } from "./commands";
import { lastStateOf } from "./components";
import type { SavedConsent, SavedConsents } from "./consents";
import { formerRotationsAmong, isUnguarded, joinTriggersOf } from "./legacy";
import { pendingCommands } from "./read";
import { type LastResource, LastState } from "./state";

/** The Commands that ran on one node, as recorded in the last Pulumi state. */
export interface LastNode {
  /**
   * The inputs of the Command that joined the node to the swarm. `rejoinTrigger` is the arguments `swarm.generation` and
   * `swarm.reconcile`, separated by a space. `imageDays` is missing if the join has set up no cleanup.
   */
  readonly join?: {
    readonly identity?: string;
    /** The address at which SSH has reached the host. */
    readonly host?: string;
    readonly hostKey?: string;
    readonly isManager: boolean;
    readonly rejoinTrigger: string;
    readonly imageDays?: number;
    readonly hasTunnel?: boolean;
  };
  /** The path on the node to which the scripts were uploaded. */
  readonly copiedTo?: string;
  /** The triggers of the node's last software update. */
  readonly updatedFor: readonly string[];
}

/** The Command that removes a node from the swarm when the Command is deleted. */
export interface LastLeave {
  readonly name: string;
  readonly identity: string;
  readonly nodeId: string;
  /** Whether the Command removes the node without checking for data. */
  readonly isUnguarded: boolean;
  /** The login with which the Command's deletion reaches the control endpoint. Its fields are absent if it is encrypted. */
  readonly login: CommandOutputs["connection"];
}

type RotationNumbers = Readonly<
  Record<"caRotation" | "workerTokenRotation" | "managerTokenRotation", number>
>;

/** The Commands of one swarm in the last state. The methods accept Command names without the `<swarm name>-` prefix. */
export class LastSwarm {
  private readonly commands: ReadonlyMap<string, Partial<CommandOutputs>>;
  /** The remote Commands, including those that are pending deletion. */
  private readonly commandsIncludingPending: readonly LastResource<CommandOutputs>[];
  private readonly copies: ReadonlyMap<string, Partial<CommandOutputs>>;
  private readonly localCommands: ReadonlyMap<string, Partial<CommandOutputs>>;

  /**
   * Indexes the Commands and the file uploads of a Pulumi state.
   * @param namePrefix - The swarm's Pulumi name, with which the names of its Commands begin.
   * @param pending - The Commands that were replaced, but are not deleted yet.
   */
  public constructor(
    state: LastState,
    private readonly namePrefix: string,
    pending: readonly LastResource<CommandOutputs>[] = [],
  ) {
    this.commandsIncludingPending = [...state.all<CommandOutputs>("Command"), ...pending]
      .filter(({ name }) => name.startsWith(`${namePrefix}-`))
      .map(command => ({ ...command, name: command.name.slice(namePrefix.length + 1) }));
    this.commands = state.byName("Command");
    this.copies = state.byName("CopyToRemote");
    this.localCommands = state.byName("local Command");
  }

  /** Returns the inputs with which a node last joined the swarm, received the scripts and was updated. */
  public node(name: string): LastNode {
    const joined = this.command(`${name}-join`);
    const values = valuesIn(joined?.stdin);

    return {
      join: joined && {
        ...joinTriggersOf(joined),
        host: joined.connection?.host,
        hostKey: joined.connection?.hostKey,
        isManager: values.role === "manager",
        imageDays: values.image_days as number | undefined,
        hasTunnel: values.tunnel_address !== undefined,
      },
      copiedTo: this.copies.get(`${this.namePrefix}-${name}-scripts`)?.remotePath,
      updatedFor: this.triggersOf(`${name}-update`) ?? [],
    };
  }

  /** Returns the input of a node's last software update. It is empty if there was no update, or if the update has failed. */
  public softwareOf(node: string): Readonly<Record<string, unknown>> {
    return valuesIn(this.command(`${node}-update`)?.stdin);
  }

  /** Returns whether `swarm.generation` has been raised, and no update has recovered the swarm for that value yet. */
  public isRecoveryDue(generation: number): boolean {
    return generation > 0 && !this.generations.includes(generation);
  }

  /** Returns the triggers with which a Command has run. */
  public triggersOf(name: string): readonly string[] | undefined {
    return this.command(name)?.triggers;
  }

  /** Returns the settings that the last update recorded in the triggers of the local Command `<name>-settings`. */
  public savedSettings(name: string): readonly unknown[] | undefined {
    return this.localCommands.get(`${this.namePrefix}-${name}-settings`)?.triggers;
  }

  /** The entries of `deleteData` that earlier updates have had. */
  public get consents(): SavedConsents {
    const { stdin = "[]" } = this.localCommands.get(`${this.namePrefix}-${COMMAND_NAMES.consents}`) ?? {};
    // LEGACY: versions up to 0.13.0 have the entries only in these triggers, after the generation. Such entries are spent.
    const [, ...triggers] = this.triggersOf(COMMAND_NAMES.protection) ?? [];
    return new Map([
      ...triggers.map((entry): [string, SavedConsent] => [entry, { volumeIds: [] }]),
      ...(JSON.parse(stdin) as [string, SavedConsent][]),
    ]);
  }

  /** Returns the stdin of the last Command that reconciled a pool. */
  public sentTo(pool: string): string | undefined {
    return this.stdinOf(`${pool}-reconcile`);
  }

  /** Returns the stdin with which a Command has run. */
  public stdinOf(name: string): string | undefined {
    return this.command(name)?.stdin;
  }

  /**
   * Whether an update with `encryptedOverlays` has set up the nodes' tunnels, and the login of the first manager.
   * `undefined` if no update has recorded the tunnel.
   */
  public get tunnel(): { readonly isOn: boolean; readonly login?: LastLogin } | undefined {
    const { triggers, connection } = this.command("encrypted-overlays") ?? {};
    const login = connection?.host ? { ...connection, host: connection.host } : undefined;
    return triggers && { isOn: triggers[0] === "on", login };
  }

  /** The numbers of the last successful rotations, and the tokens that the script has printed, if the script has run. */
  public get rotation(): { readonly numbers: RotationNumbers; readonly stdout?: string } | undefined {
    const command = this.command(COMMAND_NAMES.tokens);
    if (!command) return undefined;

    const values = valuesIn(command.stdin);
    const numbers = {
      caRotation: Number(values.ca_rotation ?? 0),
      workerTokenRotation: Number(values.worker_token_rotation ?? 0),
      managerTokenRotation: Number(values.manager_token_rotation ?? 0),
    };
    return { numbers, stdout: command.stdout };
  }

  /** The login of the control endpoint, as the last update has stored it for the removal of nodes. */
  public get controlLogin(): LastLogin | undefined {
    const { connection } = this.command(`${this.leaves[0]?.name}-leave`) ?? {};
    return connection?.host ? { ...connection, host: connection.host } : undefined;
  }

  /** The names of the rotation Commands that no longer exist in the program, and that must not be deleted. */
  public get formerRotations(): string[] {
    return formerRotationsAmong(name => this.command(name));
  }

  /** The IDs of the swarm nodes whose droplets were known to be deleted at the time of the last `pulumi up`. */
  public get goneNodes(): string[] {
    return this.triggersOf(COMMAND_NAMES.placement)?.[1]?.split(" ").filter(Boolean) ?? [];
  }

  /** Returns whether the node's leave Command removes the node without checking for data. */
  public isUnguarded(node: string): boolean {
    return isUnguarded(this.command(`${node}-leave`));
  }

  /** The Commands that remove nodes from this swarm or from an earlier one, including those that are pending deletion. */
  public get leaves(): LastLeave[] {
    return this.commandsIncludingPending.flatMap(({ name: command, outputs: leave }) => {
      const name = command.slice(0, -"-leave".length);
      // A Command with an `update` script has already removed its node: see swarm/membership/removed-hosts.ts.
      if (!command.endsWith("-leave") || !isLeaveOf(name, leave) || leave.update !== undefined) return [];

      return [
        {
          name,
          identity: leave.triggers?.[0] ?? "",
          nodeId: leave.triggers?.[1] ?? "",
          isUnguarded: isUnguarded(leave),
          login: leave.connection ?? {},
        },
      ];
    });
  }

  /**
   * The values of `swarm.generation` for which a swarm was initialised or recovered. They are read from the Commands'
   * names: `bootstrap` for generation 0, and `bootstrap-gN` for generation N.
   */
  public get generations(): number[] {
    return this.commandsIncludingPending.flatMap(({ name }) =>
      /^bootstrap(-g\d+)?$/.test(name) ? Number(name.slice("bootstrap-g".length)) : [],
    );
  }

  /**
   * Returns a cluster's managers that have joined the swarm of a generation, and have not been removed since. The
   * triggers of a join Command are the droplet's ID, and a string that begins with the generation.
   * @param generation - A value of `swarm.generation`, which the user increases to form a new swarm.
   */
  public managersOf(generation: number): { readonly name: string; readonly dropletId: string }[] {
    return this.commandsIncludingPending.flatMap(({ name, outputs }) => {
      if (!/^manager-\d.*-join$/.test(name)) return [];
      const { identity: dropletId = "", rejoinTrigger } = joinTriggersOf(outputs);
      return parseInt(rejoinTrigger) === generation
        ? { name: name.slice(0, -"-join".length), dropletId }
        : [];
    });
  }

  /** Finds a Command as Pulumi does: by its current name, or else by its alias. */
  private command(name: string): Partial<CommandOutputs> | undefined {
    const named = (storedName: string) => this.commands.get(`${this.namePrefix}-${storedName}`);
    return named(name) ?? named(legacyNameOf(name) ?? name);
  }
}

/**
 * Returns whether a Command removes the named node, whose name is its script's last argument. That tells the Commands of a
 * swarm from those of another swarm whose name has the same prefix, such as `prod-eu` when this swarm is `prod`.
 */
export function isLeaveOf(node: string, leave: Partial<CommandOutputs>): boolean {
  const commandLine = leave.delete ?? leave.update;
  return typeof commandLine !== "string" || commandLine.replaceAll("'", "").endsWith(` ${node}`);
}

/** Returns the named swarm's Commands from the last Pulumi state. */
export async function lastSwarm(name: string): Promise<LastSwarm> {
  const state = await lastStateOf("swarm", name);
  // Several Commands that are pending deletion can have the same URN.
  const pending = (await pendingCommands()).flatMap(command =>
    state.renameAlike(new LastState({ [command.urn]: command })).all<CommandOutputs>("Command"),
  );
  return new LastSwarm(state, name, pending);
}
