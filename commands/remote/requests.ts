/** The requests that the CLI sends to a manager, and the Python functions that handle them. */

/** The names of volumes and paths, by hostname. */
export type Places = Readonly<Record<string, readonly string[]>>;

/** What a restore has put into a volume or path. */
export interface Origin {
  readonly name: string;
  /** Describes the files, unless they are a backup under its own name. */
  readonly spare?: string;
  /** The jobs whose output in these files may be incomplete. */
  readonly doubts?: readonly string[];
  /** Whether the files are yet to be swapped in. If so, `doubts` adds to the volume's list instead of replacing it. */
  readonly isPending?: boolean;
}

/** A backup that a restore imports. */
export interface Download {
  readonly name: string;
  /** A hostname, or empty to let the manager choose. */
  readonly to: string;
  /** In bytes. */
  readonly size: number;
  /** The volume or path that is swapped with the download afterwards. */
  readonly replaces?: string;
}

/** A request to the script on the manager. */
export type Request =
  | { readonly action: "services" | "jobs" | "releases" | "look" | "status" | "publish" | "report-loss" }
  | {
      readonly action: "status";
      readonly checks_assets: boolean;
      readonly node_ids?: Readonly<Record<string, string>>;
    }
  | { readonly action: "record-origins"; readonly origins: readonly Origin[] }
  | { readonly action: "dismiss"; readonly name: string }
  | { readonly action: "backup"; readonly may_wait: boolean }
  | { readonly action: "backups"; readonly names: readonly string[]; readonly prefix: string }
  | {
      readonly action: "fetch";
      readonly backup: object;
      readonly name: string;
      readonly prefix: string;
      readonly without: readonly string[];
      readonly accepts_damage: boolean;
    }
  | {
      readonly action: "check-restore";
      readonly names: readonly string[];
      readonly places: Places;
      readonly downloads: readonly Download[];
    }
  | { readonly action: "await-users"; readonly names: readonly string[] }
  | { readonly action: "stop-for-swap"; readonly places: Places }
  | { readonly action: "swap"; readonly swaps: readonly object[] }
  | { readonly action: "run" | "run-command"; readonly name: string; readonly force?: boolean }
  | {
      readonly action: "restart";
      readonly force: boolean;
      readonly name: string;
      readonly address: string;
      readonly http_ranges: readonly (readonly number[])[];
    }
  | {
      readonly action: "rollback";
      readonly stack: string;
      readonly who: string;
      readonly to?: number;
      readonly include?: readonly string[];
      readonly asks?: boolean;
    }
  | { readonly action: "maintenance-page"; readonly stack: string | null; readonly is_on: boolean }
  | { readonly action: "remove"; readonly name: string; readonly source: string }
  | { readonly action: "move"; readonly name: string; readonly to: string; readonly source: string }
  | { readonly action: "export"; readonly name: string; readonly source: string; readonly stop: boolean }
  | { readonly action: "import"; readonly name: string; readonly to: string; readonly is_upload: true }
  | ({ readonly action: "import" } & Download)
  | {
      readonly action: "containers";
      readonly subjects: readonly object[];
      readonly probes: readonly object[];
    }
  | {
      readonly action: "logs";
      readonly services: Readonly<Record<string, string>>;
      readonly tail: string;
      readonly since: number | null;
      readonly follow: boolean;
    }
  | {
      readonly action: "kept-logs";
      readonly names: object;
      readonly tail: string;
      readonly since: number;
      readonly until: string;
      readonly sent: object;
    }
  | { readonly action: "nodes-to-scan" }
  | { readonly action: "check-tasks" | "check-files"; readonly reports: Readonly<Record<string, string>> }
  | { readonly action: "forget"; readonly name: string; readonly hostname: string };

/** The module below nodes-program/src, and the function in it. */
export const HANDLERS: Readonly<Record<Request["action"], readonly [string, string]>> = {
  services: ["cli.services", "services"],
  jobs: ["cli.jobs", "jobs"],
  dismiss: ["cli.jobs", "dismiss"],
  status: ["cli.status", "status"],
  run: ["cli.run", "run"],
  "run-command": ["cli.run_command", "run_command"],
  restart: ["cli.restart", "restart"],
  releases: ["cli.releases", "releases"],
  rollback: ["cli.rollback", "rollback"],
  "maintenance-page": ["cli.maintenance_page", "switch"],
  containers: ["cli.containers", "containers"],
  logs: ["cli.logs", "logs"],
  "kept-logs": ["cli.kept_logs", "kept_logs"],
  "check-tasks": ["cli.status", "check_tasks"],
  "nodes-to-scan": ["cli.written_files", "list_nodes_to_scan"],
  "check-files": ["cli.written_files", "check_files"],
  look: ["volumes.inspect", "inspect_data"],
  move: ["volumes.move", "move"],
  forget: ["volumes.move", "forget"],
  export: ["volumes.archive", "export"],
  import: ["volumes.archive", "receive"],
  remove: ["volumes.remove", "remove"],
  publish: ["volumes.backups", "publish"],
  "report-loss": ["volumes.backups", "report_loss"],
  "record-origins": ["volumes.backups", "record_origins"],
  backup: ["volumes.backups", "back_up"],
  backups: ["volumes.backups", "list_backups"],
  fetch: ["volumes.backups", "fetch"],
  swap: ["volumes.backups", "swap"],
  "check-restore": ["volumes.replace", "check"],
  "await-users": ["volumes.start", "await_users"],
  "stop-for-swap": ["volumes.replace", "stop_for_swap"],
};

export const ACTIONS = Object.keys(HANDLERS) as Request["action"][];

/** Converts a request into the Python module, function and keyword arguments that handle it on the host. */
export function toPythonCall({ action, ...values }: Request): {
  module: string;
  function: string;
  arguments: object;
} {
  const [module, name] = HANDLERS[action];
  return { module, function: name, arguments: values };
}
