/** The stack that `init` is about to write: the user's compose files, and the changes for production. */
import * as path from "node:path";

import { imageOf, type Stage } from "../../../components/stack/build/dockerfile";
import {
  type Compose,
  inspectCompose,
  type Merged,
  type Sources,
} from "../../../components/stack/compose/compose";
import { folderOf, isFile } from "../../../components/stack/compose/load/files";
import type { Service } from "../../../components/stack/compose/table";
import type { Build } from "../../../components/stack/compose/translate/builds";
import { buildFor } from "../../../components/stack/compose/translate/source-mounts";
import { type Tree, treeOf } from "../../../components/stack/compose/tree";
import { Override } from "./override";
import { type Flags, refuse } from "./questions";

export interface ServiceView {
  readonly name: string;
  /** The service's key path in a compose file. */
  readonly keys: readonly string[];
  readonly declared: Service;
  /** Also has the keys that a swarm ignores or refuses. */
  readonly written: Tree;
  /** The values from `environment` and `env_file`. */
  readonly environment: Readonly<Record<string, string>>;
  readonly build?: Build;
  readonly stage?: Stage;
  /** The last part of the name of its image or base image, such as `postgres`. */
  readonly software: string;
}

/** A draft as a deployment would read it. */
export interface View extends Merged {
  readonly compose: Compose;
  readonly services: readonly ServiceView[];
}

export class Draft {
  public readonly override = new Override();
  public readonly variables = new Map<string, string>();
  public profiles: readonly string[];
  public envFiles?: readonly string[];
  /** The env files whose values were copied into `variables`. */
  public readonly copied = new Set<string>();
  /** The files to add to `.dockerignore`. */
  public readonly excluded = new Set<string>();
  /** The source mounts that were removed. */
  public readonly unmounted: { service: string; folder: string; target: string }[] = [];

  public constructor(
    public readonly name: string,
    public readonly files: readonly string[],
    public readonly flags: Flags,
  ) {
    this.profiles = (flags.profile ?? []).flatMap(profile => profile.split(","));
    this.envFiles = flags.envFile?.map(file => path.resolve(file));
  }

  /** The folder to which the compose files' paths are relative. */
  public get folder(): string {
    return path.resolve(folderOf(this.files));
  }

  /** The files that give values to `${NAME}`. */
  public get variableFiles(): readonly string[] {
    return this.envFiles ?? [path.join(this.folder, ".env")].filter(isFile);
  }

  public get sources(): Sources {
    const { name, profiles, envFiles } = this;
    const files = [this.files, this.override.text ?? []].flat();
    return { name, files, variables: Object.fromEntries(this.variables), profiles, envFiles, builds: true };
  }

  /** Reads the services of the chosen profiles as the user has written them. */
  public unchanged(): View {
    return new Draft(this.name, this.files, { ...this.flags, profile: this.profiles }).read();
  }

  public read(): View {
    const { compose, merged } = inspectCompose(this.sources);
    if (!merged) return refuse(`${this.files.join(", ")}: ${compose.faults[0]?.reason}`);
    const services = Object.entries(merged.file.services ?? {}).map(([name, declared]): ServiceView => {
      const key = Object.keys(merged.written).find(written => written.replaceAll(".", "-") === name) ?? name;
      const build = buildFor(name, merged.file, compose.builds);
      const stage = build && imageOf(build);
      return {
        name,
        keys: [merged.jobs.includes(key) ? "jobs" : "services", key],
        declared,
        written: treeOf(merged.written[key]),
        environment: treeOf(compose.file.services[name]?.environment) as Record<string, string>,
        build,
        stage,
        software: path.basename(stage?.base ?? declared.image ?? "").replace(/[:@].*/, ""),
      };
    });
    return { ...merged, compose, services };
  }
}
