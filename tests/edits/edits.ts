/** The edits of a compose file. Each has a text, by which a sequence is printed, shrunk and replayed. */
import {
  type Fault,
  type Files,
  fitsOn,
  type Mount,
  NEWEST_FORMAT,
  ONE_OFF,
  type Service,
  type ServiceKey,
  SERVICES,
  type Source,
  SOURCES,
  type StackFile,
  type StackKey,
  STACKS,
  withExternal,
  withService,
} from "./model";

type Incident = "restart" | "rollback" | "takeover";

export interface Edit {
  /** Unique among the edits that are possible at one time. */
  readonly text: string;
  readonly stack: StackKey;
  /** The stack's file after the edit. */
  readonly file: StackFile;
  /** The file to deploy if the edit fails. @default the one before the edit */
  readonly afterFailure?: StackFile;
  /** What the user does to a service: instead of the deployment, after it, or during it. */
  readonly incident?: { readonly kind: Incident; readonly key: ServiceKey };
}

export interface Situation {
  readonly files: Files;
  /** The names of all nodes. */
  readonly nodes: readonly string[];
  /** Returns the node on which a service such as `a.web` has last started. */
  readonly nodeOf: (id: string) => string | undefined;
}

/** A kind of edit, and how often it is chosen. */
export interface Kind {
  readonly name: string;
  readonly weight: number;
  readonly edits: (situation: Situation) => Edit[];
}

type Change = readonly [text: string, changes: Partial<Service>];
type Changes = (service: Service, place: { readonly here: string; readonly elsewhere: string }) => Change[];

const TARGETS = ["/mnt/1", "/mnt/2", "/mnt/3"];

/** Returns the edits that make these changes to a service, without those that change nothing or that no swarm could run. */
function ofServices(keys: readonly ServiceKey[], changes: Changes, includeDisabled = false): Kind["edits"] {
  return ({ files, nodes, nodeOf }) =>
    filesOf(files).flatMap(([stack, file]) =>
      keys.flatMap(key => {
        const service = file.services[key];
        if (!service.enabled && !includeDisabled) return [];
        // Nodes are named relative to the service, so that a replay does not depend on the scheduler's choices.
        const here = nodeOf(`${stack}.${key}`) ?? nodes.at(-1) ?? "";
        const elsewhere = nodes.findLast(node => node !== here) ?? "";
        return changes(service, { here, elsewhere })
          .map(([text, changed]) => ({
            text: `${stack}.${key}: ${text}`,
            stack,
            file: withService(file, key, changed),
          }))
          .filter(edit => JSON.stringify(edit.file) !== JSON.stringify(file))
          .filter(edit => fitsOn(edit.file.services[key], nodes))
          .filter(edit => SERVICES.some(other => edit.file.services[other].enabled));
      }),
    );
}

function filesOf(files: Files): (readonly [StackKey, StackFile])[] {
  return STACKS.flatMap(stack => (files[stack] ? [[stack, files[stack]] as const] : []));
}

const unusedSources = ({ mounts }: Service) =>
  SOURCES.filter(source => mounts.every(mount => mount.source !== source));

/** Sets a service's mounts. The permission to unmount something ends when it is mounted again. */
function withMounts({ unmount }: Service, mounts: readonly Mount[]): Partial<Service> {
  return { mounts, unmount: unmount.filter(source => mounts.every(mount => mount.source !== source)) };
}

function withMountChanged(service: Service, mount: Mount, changes: Partial<Mount>): Partial<Service> {
  return withMounts(
    service,
    service.mounts.map(other => (other === mount ? { ...mount, ...changes } : other)),
  );
}

/** Returns no change if the service has this source already, or no free target. */
function mounted(service: Service, source: Source, readOnly: boolean): Partial<Service> {
  const target = TARGETS.find(free => service.mounts.every(mount => mount.target !== free));
  if (!target || !unusedSources(service).includes(source)) return {};
  return withMounts(service, [...service.mounts, { source, target, readOnly }]);
}

const replicas: Changes = () => [0, 1, 2, 3].map(count => [`replicas ${count}`, { replicas: count }]);

const release: Changes = service => [["new release", { release: service.release + 1 }]];

const releaseWhileStopped: Changes = service => [
  ["new release with replicas 0", { release: service.release + 1, replicas: 0 }],
];

const scaleUp: Changes = service =>
  service.replicas === 0 ? [["start with 1 replica", { replicas: 1 }]] : [];

const constraints: Changes = (_, { here, elsewhere }) => [
  ["constrain to its node", { constraint: { operator: "==", node: here } }],
  ["constrain to another node", { constraint: { operator: "==", node: elsewhere } }],
  ["exclude its node", { constraint: { operator: "!=", node: here } }],
  ["exclude another node", { constraint: { operator: "!=", node: elsewhere } }],
  ["no constraint", { constraint: undefined }],
];

const spreading: Changes = () => [
  ["spread by preferences", { spread: "preferences" }],
  ["spread by max_replicas_per_node", { spread: "max_replicas_per_node" }],
  ["do not spread", { spread: undefined }],
];

const addedMounts: Changes = service =>
  SOURCES.flatMap((source): Change[] => [
    [`mount ${source}`, mounted(service, source, false)],
    [`mount ${source} read-only`, mounted(service, source, true)],
  ]);

const droppedMounts: Changes = service =>
  service.mounts.map(mount => [
    `drop ${mount.source}`,
    { mounts: service.mounts.filter(other => other !== mount) },
  ]);

const renamedMounts: Changes = service =>
  service.mounts.flatMap(mount =>
    unusedSources(service).map((source): Change => [
      `replace ${mount.source} by ${source}`,
      withMountChanged(service, mount, { source }),
    ]),
  );

const mountModes: Changes = service =>
  service.mounts.map(mount => [
    `make ${mount.source} ${mount.readOnly ? "writable" : "read-only"}`,
    withMountChanged(service, mount, { readOnly: !mount.readOnly }),
  ]);

const profiles: Changes = ({ enabled }) => [[`profile ${enabled ? "off" : "on"}`, { enabled: !enabled }]];

const restarts =
  (...values: Service["restart"][]): Changes =>
  () =>
    values.map(restart => [`restart ${restart ?? "unset"}`, { restart }]);

const healthchecks: Changes = ({ healthcheck }) => [
  [`${healthcheck ? "remove" : "add"} healthcheck`, { healthcheck: !healthcheck }],
];

const steps: Changes = ({ preStart }) => [
  [`${preStart ? "remove" : "add"} pre_start`, { preStart: !preStart }],
];

const ports: Changes = () => [
  ["port in the mesh", { port: "ingress" }],
  ["port on the host", { port: "host" }],
  ["no port", { port: undefined }],
];

const reservations: Changes = ({ reserves }) => [
  reserves ? ["reserve nothing", { reserves: undefined }] : ["reserve memory", { reserves: true }],
];

const newServices: Changes = service =>
  service.enabled
    ? []
    : [
        [
          "start with spool and a reservation",
          { ...mounted(service, "spool", false), enabled: true, reserves: true },
        ],
        [
          "start with spool and a host port",
          { ...mounted(service, "spool", false), enabled: true, port: "host" },
        ],
      ];

const brokenReleases: Changes = service => {
  const { port, restart, preStart } = service;
  const broken = (text: string, fault: Fault, more: Partial<Service> = {}): Change[] => [
    [text, { fault, ...more }],
  ];
  if (service.replicas === 0) return [];
  const newVolume = mounted(service, "spool", false);
  // Any other service that exits with 0 may be a one-off.
  const isDeclaredServer = port !== undefined || restart === "always" || restart === "unless-stopped";
  return [
    ...broken("image is missing", "image"),
    ...(newVolume.mounts ? broken("image is missing, and mount spool", "image", newVolume) : []),
    ...broken("image exits with 1", "crash"),
    ...(isDeclaredServer ? broken("image exits with 0", "exit") : []),
    ...(preStart ? broken("pre_start fails", "step") : []),
  ];
};

function externals({ files }: Situation): Edit[] {
  return filesOf(files).flatMap(([stack, file]) => {
    const mounts = Object.values(file.services).flatMap(service => (service.enabled ? service.mounts : []));
    return (["rows", "spool", "uploads"] as const)
      .filter(source => mounts.some(mount => mount.source === source))
      .map(source => {
        const isExternal = file.external.includes(source);
        const text = `${stack}: ${source} is ${isExternal ? "not " : ""}external`;
        return { text, stack, file: withExternal(file, source, !isExternal) };
      });
  });
}

function secondStack({ files: { a, b } }: Situation): Edit[] {
  return a && !b ? [{ text: "b: deploy the file of a", stack: "b", file: a }] : [];
}

const SERVERS = SERVICES.filter(key => key !== ONE_OFF);

const slowRuns: Changes = service => {
  const slow = { enabled: true, slow: true, restart: "no", release: service.release + 1 } as const;
  return [
    ["run slowly", slow],
    ["fail late", { ...slow, fault: "late" }],
  ];
};

const upgrades: Changes = ({ format = 0, isApplication, mounts, preStart, replicas: count }) =>
  format < NEWEST_FORMAT &&
  count === 1 &&
  !isApplication &&
  !preStart &&
  mounts.some(({ readOnly }) => !readOnly)
    ? [["upgrade its files while cron crashes", { format: format + 1 }]]
    : [];

function failingUpgrades(situation: Situation): Edit[] {
  return ofServices(
    ["db", "web", "mailer"],
    upgrades,
  )(situation)
    .filter(({ file: { services } }) => services.cron.enabled && services.cron.replicas > 0)
    .map(edit => ({
      ...edit,
      file: withService(edit.file, "cron", { fault: "crash" }),
      afterFailure: edit.file,
    }));
}

function incidents(kind: Incident, text: string, changes: (service: Service) => Partial<Service>): Kind {
  const edits = ({ files }: Situation) =>
    filesOf(files).flatMap(([stack, file]) =>
      SERVERS.filter(key => file.services[key].enabled && file.services[key].replicas > 0).map(key => ({
        text: `${stack}.${key}: ${text}`,
        stack,
        file: withService(file, key, changes(file.services[key])),
        incident: { kind, key },
      })),
    );
  return { name: text, weight: 7, edits };
}

export const KINDS: readonly Kind[] = [
  { name: "replicas", weight: 8, edits: ofServices(SERVERS, replicas) },
  { name: "scale up", weight: 4, edits: ofServices(SERVERS, scaleUp) },
  { name: "release", weight: 3, edits: ofServices(SERVICES, release) },
  { name: "release while stopped", weight: 2, edits: ofServices(SERVERS, releaseWhileStopped) },
  { name: "constraint", weight: 7, edits: ofServices(SERVICES, constraints) },
  { name: "spread", weight: 2, edits: ofServices(SERVERS, spreading) },
  { name: "add mount", weight: 12, edits: ofServices(SERVICES, addedMounts) },
  { name: "drop mount", weight: 4, edits: ofServices(SERVICES, droppedMounts) },
  { name: "rename mount", weight: 4, edits: ofServices(SERVICES, renamedMounts) },
  { name: "read-only", weight: 4, edits: ofServices(SERVICES, mountModes) },
  { name: "external", weight: 2, edits: externals },
  { name: "profile", weight: 6, edits: ofServices(SERVICES, profiles, true) },
  {
    name: "restart",
    weight: 6,
    edits: ofServices(SERVERS, restarts(undefined, "always", "unless-stopped", "on-failure", "no")),
  },
  {
    name: "restart of the one-off",
    weight: 1,
    edits: ofServices([ONE_OFF], restarts(undefined, "on-failure", "no")),
  },
  { name: "healthcheck", weight: 2, edits: ofServices(SERVERS, healthchecks) },
  { name: "pre_start", weight: 3, edits: ofServices(SERVERS, steps) },
  { name: "port", weight: 3, edits: ofServices(SERVERS, ports) },
  { name: "reservation", weight: 6, edits: ofServices(SERVERS, reservations) },
  { name: "new service that needs room", weight: 6, edits: ofServices(SERVERS, newServices, true) },
  { name: "broken release", weight: 4, edits: ofServices(SERVERS, brokenReleases) },
  { name: "slow one-off", weight: 6, edits: ofServices([ONE_OFF], slowRuns, true) },
  { name: "upgrade in a broken release", weight: 5, edits: failingUpgrades },
  { name: "second stack", weight: 2, edits: secondStack },
  incidents("restart", "restart by the command", () => ({})),
  incidents("rollback", "release, and roll back", service => ({ release: service.release + 1 })),
  incidents("takeover", "hang, and roll back", () => ({ fault: "hang" })),
];

/** Returns the edit with this text, if it is possible. */
export function findEdit(situation: Situation, text: string): Edit | undefined {
  return KINDS.flatMap(kind => kind.edits(situation)).find(edit => edit.text === text);
}
