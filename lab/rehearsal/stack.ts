import { isDeepStrictEqual } from "node:util";

import { ApiClient } from "../client";
import { messageOf } from "../engine/errors";
import { certRequest, locallySignedCert, selfSignedCert } from "./certificates";
import { command, copyToRemote, localCommand } from "./command";
import { deleteInOrder, withReplaced } from "./deletes";
import { autoName, decide, previewEntry, withIgnored } from "./diff";
import { digitalOcean } from "./digitalocean";
import { type Entry, type Handler, type Props, shortType } from "./entry";
import { type Function, functions } from "./functions";
import type { Journal } from "./journal";
import type { Registered, Registration } from "./registration";
import { privateKey } from "./tls";
import { Unsupported } from "./unsupported";

/** The settings of a run. */
export interface StackOptions {
  readonly endpoint: string;
  readonly token: string;
  /** Logical names of resources to replace although they have not changed. */
  readonly replace?: readonly string[];
  /** Whether to only print the planned operations, without performing them. */
  readonly preview?: boolean;
  readonly say: (line: string) => void;
}

/** The number of resources that a run has created, updated and so on. */
export interface Changes {
  readonly create: number;
  readonly update: number;
  readonly replace: number;
  readonly delete: number;
  readonly same: number;
}

type Op = keyof Changes;
const SIGNS: Record<Op, string> = { create: "+", update: "~", replace: "+-", delete: "-", same: " " };
const DONE: Record<Op, string> = {
  create: "created",
  update: "updated",
  replace: "replaced",
  delete: "deleted",
  same: "unchanged",
};

/** Creates, updates and deletes the resources of one Pulumi stack in the lab, and records them in the journal. */
export class Stack {
  public readonly changes: Record<Op, number> = { create: 0, update: 0, replace: 0, delete: 0, same: 0 };
  public readonly errors: string[] = [];
  private readonly handlers: Readonly<Record<string, Handler>>;
  private readonly functions: Readonly<Record<string, Function>>;
  private readonly registered = new Set<string>();
  private readonly failed = new Set<string>();
  private readonly replacedNow = new Set<string>();

  public constructor(
    private readonly journal: Journal,
    private readonly options: StackOptions,
  ) {
    const api = new ApiClient(options.endpoint, options.token);
    this.functions = {
      ...functions(api),
      // This function is built into the Pulumi engine, not into a provider. It returns the outputs in the last saved state.
      "pulumi:pulumi:readStackResourceOutputs": () => Promise.resolve({ outputs: lastState(journal) }),
    };
    this.handlers = {
      ...digitalOcean(api),
      "command:local:Command": localCommand,
      "command:remote:CopyToRemote": copyToRemote,
      "command:remote:Command": command((name, line) => options.say(`    ${name}: ${line}`)),
      "tls:index/privateKey:PrivateKey": privateKey,
      "tls:index/certRequest:CertRequest": certRequest,
      "tls:index/selfSignedCert:SelfSignedCert": selfSignedCert,
      "tls:index/locallySignedCert:LocallySignedCert": locallySignedCert,
    };
  }

  /** Returns whether the resource must be skipped because one of its dependencies has failed. */
  public isBlocked(urn: string, dependencies: readonly string[]): boolean {
    this.registered.add(urn);
    const blocked = dependencies.some(dependency => this.failed.has(dependency));
    if (blocked) this.failed.add(urn);
    return blocked;
  }

  public fail(urn: string, type: string, name: string, error: unknown): void {
    this.failed.add(urn);
    this.errors.push(`${shortType(type)} ${name}: ${messageOf(error)}`);
    this.options.say(`!  ${shortType(type)} ${name} failed: ${messageOf(error)}`);
  }

  /** Creates, updates or replaces one resource so that it matches the program's declaration. */
  public async register(wanted: Registration): Promise<Registered> {
    const own = this.handlerOf(wanted.type);
    const handler = { ...own, replaceOn: [...own.replaceOn, ...wanted.replaceOnChanges] };
    let old = this.journal.current(wanted.urn);
    let inputs = withIgnored(wanted.inputs, old?.inputs, wanted.ignoreChanges);
    const autoNamed = handler.autoName === true && wanted.inputs.name === undefined;
    if (autoNamed && inputs.name === undefined)
      inputs = { ...inputs, name: old?.inputs.name ?? autoName(wanted.name) };
    const forced =
      (this.options.replace ?? []).includes(wanted.name) || this.replacedNow.has(wanted.deletedWith ?? "");
    const { replacementTrigger: trigger, origins } = wanted;
    const triggered = trigger !== undefined && trigger !== (old?.replacementTrigger ?? trigger);
    const decision = decide(handler, old, inputs, forced || triggered);
    const { changed } = decision;
    // This resource may have been deleted earlier in the run, because it depends on a resource that was replaced with
    // `deleteBeforeReplace`. In that case, count its creation as a replacement.
    const op = this.replacedNow.has(wanted.urn) ? "replace" : decision.op;
    // A replacement uses the program's current inputs, including the inputs listed in `ignoreChanges`.
    if (op === "replace") inputs = wanted.inputs;
    if (op === "replace" && autoNamed) inputs = { ...inputs, name: autoName(wanted.name) };
    if (op === "replace") this.replacedNow.add(wanted.urn);
    if (op === "replace" && old && wanted.deleteBeforeReplace) {
      await this.deleteBeforeReplace(old);
      old = undefined;
    }

    const kept = wanted.ignoreChanges.length > 0 ? (old?.secrets ?? []) : [];
    const declared = {
      urn: wanted.urn,
      type: wanted.type,
      name: wanted.name,
      inputs,
      secrets: [...new Set([...wanted.secrets, ...(handler.secretOutputs ?? []), ...kept])].sort(),
      autoNamed,
      dependencies: [...wanted.dependencies].sort(),
      ...(wanted.deletedWith ? { deletedWith: wanted.deletedWith } : {}),
      replacedBy: [...new Set(handler.replaceOn.flatMap(key => origins[key] ?? []))].sort(),
      ...(trigger === undefined ? {} : { replacementTrigger: trigger }),
    };
    const entry = await this.timed(op, declared, changed, () =>
      this.options.preview
        ? Promise.resolve(previewEntry(op, handler, old, declared))
        : this.act(op, handler, old, declared),
    );
    return {
      ...(entry.id === "" ? {} : { id: entry.id }),
      state: { ...entry.inputs, ...entry.outputs },
      secrets: entry.secrets,
    };
  }

  /** Calls a provider function, such as `getVpc`. Functions also run during a preview. */
  public async call(token: string, inputs: Props): Promise<Props> {
    const implementation = this.functions[token];
    if (!implementation) throw new Unsupported(`does not support the provider function ${token}`);
    return implementation(inputs);
  }

  /** Deletes the resources that were replaced, and those that the program no longer declares. */
  public async prune(): Promise<void> {
    await this.remove(
      this.journal.all().filter(({ urn, replaced }) => (replaced ?? false) || !this.registered.has(urn)),
    );
  }

  public async destroy(): Promise<void> {
    await this.remove(this.journal.all());
  }

  /** Reads all actual resources. Removes deleted resources from the state, and records changes made outside the program. */
  public async refresh(): Promise<void> {
    const waiting = this.journal.all();
    const worker = async () => {
      for (let entry = waiting.shift(); entry; entry = waiting.shift()) {
        const { read } = this.handlerOf(entry.type);
        const found = read ? await read(entry) : {};
        const op = !found ? "delete" : Object.keys(found).length > 0 ? "update" : "same";
        this.changes[op]++;
        if (!found) this.journal.drop(entry.seq);
        else if (op === "update") this.journal.put({ ...entry, inputs: { ...entry.inputs, ...found } });
        if (op === "same") continue;
        const what = found ? `differs: ${Object.keys(found).join(", ")}` : "no longer exists";
        this.options.say(`${SIGNS[op]}  ${shortType(entry.type)} ${entry.name} ${what}`);
      }
    };
    await Promise.all(Array.from({ length: 10 }, worker));
  }

  /** Implements `deleteBeforeReplace`: deletes the dependents that must be replaced with a resource, and then the resource. */
  private async deleteBeforeReplace(old: Entry): Promise<void> {
    const entries = withReplaced(old, this.journal.all()).map(entry => ({ ...entry, replaced: true }));
    for (const { urn } of entries) this.replacedNow.add(urn);
    if (this.options.preview) return;
    this.journal.put(...entries);
    await this.remove(entries);
    const left = new Set(this.journal.all().map(({ seq }) => seq));
    if (entries.some(({ seq }) => left.has(seq)))
      throw new Error(
        "cannot create the replacement, because the old resource or one of its dependents could not be deleted",
      );
  }

  private async act(
    op: Op,
    handler: Handler,
    old: Entry | undefined,
    declared: Omit<Entry, "seq" | "id" | "outputs">,
  ): Promise<Entry> {
    let entry: Entry;
    if (old && (op === "same" || op === "update")) {
      const outputs = op === "update" ? await handler.update?.(old, declared.inputs) : undefined;
      entry = { ...declared, seq: old.seq, id: old.id, outputs: outputs ?? old.outputs };
      if (!isDeepStrictEqual(entry, old)) this.journal.put(entry);
    } else {
      const made = await handler.create(declared.inputs, declared.name);
      entry = { ...declared, ...made, seq: this.journal.newSeq() };
      this.journal.put(...(old ? [{ ...old, replaced: true }] : []), entry);
    }
    return entry;
  }

  private async remove(entries: readonly Entry[]): Promise<void> {
    const urnsToDelete = new Set(entries.map(({ urn }) => urn));
    // The `deletedWith` option can name a component resource, but components are not in the state, so their deletion
    // cannot be detected. Assume that a component is being deleted only if all resources are, as in a `destroy`.
    const isAll = entries.length === this.journal.all().length;
    await deleteInOrder(entries, async entry => {
      try {
        // Do not count this as a deletion if the same run has already counted the resource as replaced.
        const op = entry.replaced && this.replacedNow.has(entry.urn) ? undefined : "delete";
        await this.timed("delete", entry, [], async () => {
          if (this.options.preview) return;
          const skipsDelete =
            entry.deletedWith !== undefined && (isAll || urnsToDelete.has(entry.deletedWith));
          if (!skipsDelete) await this.handlerOf(entry.type).delete?.(entry);
          this.journal.drop(entry.seq);
        });
        if (!op) this.changes.delete--;
        return true;
      } catch (error) {
        this.fail(entry.urn, entry.type, entry.name, error);
        return false;
      }
    });
  }

  private async timed<T>(
    op: Op,
    { type, name }: { type: string; name: string },
    changed: readonly string[],
    work: () => Promise<T>,
  ): Promise<T> {
    const start = Date.now();
    const result = await work();
    this.changes[op]++;
    if (op !== "same") {
      const because = changed.length > 0 ? ` (${changed.join(", ")})` : "";
      const when = this.options.preview ? "" : ` ${((Date.now() - start) / 1000).toFixed(1)} s`;
      const done = this.options.preview ? `to be ${DONE[op]}` : DONE[op];
      this.options.say(`${SIGNS[op].padEnd(2)} ${shortType(type)} ${name} ${done}${when}${because}`);
    }
    return result;
  }

  private handlerOf(type: string): Handler {
    const handler = this.handlers[type];
    if (!handler) throw new Unsupported(`does not support resources of type ${type}`);
    return handler;
  }
}

/** Returns the outputs of the stack and its resources by URN. As in Pulumi, a resource's outputs include its inputs. */
function lastState(journal: Journal): Props {
  const resources = journal.all().filter(({ replaced }) => !replaced);
  return {
    "urn:pulumi:lab::lab::pulumi:pulumi:Stack::lab": { outputs: journal.outputs.values },
    ...Object.fromEntries(
      resources.map(({ urn, id, inputs, outputs }) => [urn, { outputs: { ...inputs, ...outputs, id } }]),
    ),
  };
}
