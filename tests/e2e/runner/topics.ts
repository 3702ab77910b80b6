/** Says which of the product's files each topic covers. scenarios/index.ts gives each scenario its topics. */
import * as path from "node:path";

const NODES = "nodes-program/src";
const MEMBERSHIP = "components/swarm/membership";
const STACK = "components/applications/stack";

/** The glob patterns of each topic. */
export const TOPICS = {
  /** The code that every cluster runs. */
  basics: [
    "index.ts",
    "components/*.ts",
    "components/{cluster,common,program,surroundings}/**",
    "components/swarm/{*.ts,commands/**}",
    `${NODES}/{shared/**,bootstrap.sh,report-swarm.py}`,
  ],
  account: ["components/{account,network}/**", "commands/account/**", "commands/verbs/{doctor,orphans}/**"],
  guards: ["components/{guards,last-state}/**", "commands/verbs/take-back.ts"],
  ssh: ["components/ssh/**", "commands/remote/**", "commands/verbs/{ssh,access}.ts"],
  boot: ["components/nodes/**", `${NODES}/boot/**`, "commands/verbs/image/**"],
  joins: [
    `${MEMBERSHIP}/**`,
    `${NODES}/{join.sh,members.py,reconcile-pool.py,demote_managers.py,rotate.py}`,
    `${NODES}/shared/{pool,swarm,tokens}.py`,
  ],
  removals: [
    `${MEMBERSHIP}/{clean-host,data,leave,removed-hosts,unrecorded}.ts`,
    `${NODES}/{drain,removed}/**`,
    `${NODES}/{leave,permit-deletion,record-data}.py`,
    `${NODES}/shared/{leftovers,removal}.py`,
    "commands/verbs/replace/**",
  ],
  rollouts: ["components/swarm/updates/**", `${NODES}/{rollout.py,update-host.sh,drain/**}`],
  recovery: [`${MEMBERSHIP}/{bootstrap,recovery-host,survey}.ts`, `${NODES}/{bootstrap.sh,data/**}`],
  repair: [`${MEMBERSHIP}/repair-*.ts`, `${NODES}/{repair/**,repair-*}`],
  autolock: [`${NODES}/unlock*`, "commands/verbs/unlock.ts"],
  tunnel: ["components/swarm/updates/tunnel.ts", `${NODES}/{tunnel.sh,record-tunnel.py}`],
  dockerApi: [
    "components/swarm/docker-api/**",
    `${NODES}/{docker-api.sh,guard_restart.py}`,
    "commands/verbs/context.ts",
  ],
  swarmBackups: [
    "components/swarm/backup/**",
    `${NODES}/{backup.sh,take-backup.py,restore-backup.py,check_empty_swarm.py,jobs/restore.py}`,
    `${NODES}/shared/{removal,storage,swarm_backups,swarm_copy,fixed_ports}.py`,
    `${NODES}/shared/guard-ports.sh`,
  ],
  volumeBackups: [
    "components/swarm/backup/**",
    `${NODES}/{backups/**,volume-backups.sh,take-volume-backups.py,take-snapshots.py}`,
    "commands/verbs/volumes/**",
  ],
  volumes: [`${NODES}/{data,volumes}/**`, `${NODES}/record-data.py`, "commands/verbs/volumes/**"],
  files: [`${NODES}/{files,nodes}/**`, `${NODES}/{report-containers,save-files,save-stack-files}.py`],
  stacks: [`${STACK}/{*.ts,preview/**}`, `${NODES}/{preview-stack.py,remove-stack.sh}`],
  compose: [`${STACK}/compose/**`],
  releases: [`${NODES}/{client,deploy,model,release}/**`, `${NODES}/deploy-stack.py`],
  images: [`${STACK}/build/**`, `${NODES}/{images/**,image-*,*-images.py}`],
  ingress: [
    "components/applications/ingress/**",
    `${NODES}/{certificates/**,*_certificates.py,await_proxy.py}`,
    "commands/verbs/maintenance-page.ts",
  ],
  alerts: [
    "components/swarm/alerts.ts",
    `${NODES}/{alerts,checks}/**`,
    `${NODES}/{alerts.sh,every-minute.py}`,
  ],
  jobs: [`${NODES}/{jobs/**,every-minute.py}`, "commands/verbs/run.ts"],
  logs: [`${NODES}/{logs/**,log-retention.sh}`, "commands/{logs/**,verbs/logs.ts}"],
  commands: [
    "{bin/*,commands/*.ts}",
    "commands/{common,inspect,pulumi,usage}/**",
    "commands/verbs/{bundle,doctor,replace,topology}/**",
    "commands/verbs/{exec,restart}.ts",
    `${NODES}/cli/**`,
  ],
  deploy: ["commands/verbs/deploy/**", "commands/pulumi/**"],
  rollback: ["commands/verbs/{releases,rollback}.ts", `${NODES}/{cli,release}/**`],
  status: ["commands/{inspect,verbs/status}/**", `${NODES}/checks/**`],
  forward: ["commands/verbs/forward/**"],
  init: ["commands/{values,verbs/init,verbs/env,verbs/staging}/**", "template/**"],
  package: ["package.json", "components/{plugin.*,testing/**}", "examples/{python,yaml}/**"],
  examples: ["examples/*/**"],
  guides: ["README.md", "docs/*.md"],
  /** What earlier versions have stored. */
  upgrades: ["components/last-state/**", "**/legacy.ts", `${NODES}/{data/former,release/record}.py`],
} as const satisfies Record<string, readonly string[]>;

export type Topic = keyof typeof TOPICS;

/** Returns the topics that cover a file, whose path starts at the repository's root. */
export function topicsOf(file: string): Topic[] {
  // A wildcard would not match a name that begins with a dot.
  const visible = file.replaceAll("/.", "/");
  return (Object.keys(TOPICS) as Topic[]).filter(topic =>
    TOPICS[topic].some(pattern => path.matchesGlob(visible, pattern)),
  );
}
