/** Every change of a compose file: each is made, or refused before anything changes, with advice on how to fix it. */

/** Two values for each key of a service. A swarm takes any change of them, and their removal. */
export const SERVICE_VALUES: Readonly<Record<string, readonly [unknown, unknown]>> = {
  image: ["lab/workload:1", "busybox:1.37"],
  command: ["sleep 100001", ["sleep", "100002"]],
  entrypoint: [["env"], ["env", "C=1"]],
  environment: [{ A: "1", B: "1" }, { A: "2" }],
  env_file: [[{ path: "none.env", required: false }], []],
  labels: [{ a: "1", b: "1" }, { a: "2" }],
  label_file: [[], []],
  hostname: ["one", "two"],
  container_name: ["one", "two"],
  user: ["1", "2"],
  working_dir: ["/tmp", "/etc"],
  init: [true, false],
  read_only: [true, false],
  stdin_open: [true, false],
  tty: [true, false],
  isolation: ["default", "default"],
  stop_signal: ["SIGKILL", "KILL"],
  stop_grace_period: ["1s", "2s"],
  cap_add: [["NET_ADMIN", "SYS_TIME"], ["NET_ADMIN"]],
  cap_drop: [["MKNOD", "CHOWN"], ["MKNOD"]],
  sysctls: [{ "net.core.somaxconn": 100 }, { "net.ipv4.tcp_syncookies": 0 }],
  ulimits: [{ nofile: 1000 }, { nproc: 1000 }],
  dns: [["127.0.0.2"], ["127.0.0.3"]],
  dns_search: [["one.test"], ["two.test"]],
  extra_hosts: [["one:127.0.0.2"], ["two:127.0.0.3"]],
  healthcheck: [{ test: "true", interval: "1s" }, { disable: true }],
  logging: [{ driver: "local" }, { driver: "json-file", options: { "max-size": "1m" } }],
  configs: [["one"], [{ source: "two", target: "/two", mode: "0400" }]],
  secrets: [["one"], [{ source: "two", target: "other", uid: "1" }]],
  networks: [{ one: { aliases: ["a"] } }, { one: null, two: null }],
  ports: [[{ target: 80 }], [{ target: 81, protocol: "udp" }]],
  volumes: [["one:/data"], ["one:/more:ro"]],
  tmpfs: [["/a"], ["/b:size=1m"]],
  shm_size: ["1m", "2m"],
  cpus: [0.5, 0.25],
  mem_limit: ["64m", "32m"],
  mem_reservation: ["8m", "16m"],
  pids_limit: [100, 200],
  platform: ["linux", "linux/amd64"],
  restart: ["on-failure:3", "always"],
  scale: [2, 1],
  links: [[], []],
  depends_on: [{}, {}],
  pre_start: [[{ command: "true" }], [{ command: "echo" }]],
  pull_policy: ["always", "missing"],
  deploy: [
    {
      labels: { a: "1" },
      update_config: { parallelism: 2, order: "start-first" },
      rollback_config: { parallelism: 2, order: "stop-first" },
      placement: {
        constraints: ["node.role == worker"],
        preferences: [{ spread: "node.labels.tier" }],
        max_replicas_per_node: 4,
      },
    },
    { labels: { b: "1" }, endpoint_mode: "vip", update_config: { failure_action: "rollback" } },
  ],
};

/** What those values refer to. */
export const DECLARED = {
  configs: { one: { content: "1" }, two: { content: "2", labels: { a: "1" } } },
  secrets: { one: { content: "1" }, two: { content: "2", name: "named" } },
  networks: { one: null, two: { internal: true } },
  // Data could not be spread over the nodes, updated with `start-first`, or unmounted.
  volumes: { one: { labels: { "digitalocean-swarm.disposable": "true" } } },
};

/** A change from one file to another. Each row has its own `ports` and subnets, as all run side by side. */
export interface Change {
  readonly name: string;
  readonly from: object;
  readonly to: object;
  /** What the refusal says. Without it the change is made. */
  readonly refused?: RegExp;
  /** The files that follow the refusal's advice, one deployment each. */
  readonly wayOn?: readonly object[];
  /** What the deployment says. */
  readonly says?: RegExp;
  /** Further arguments of the stack. */
  readonly args?: object;
}

const plain = { image: "lab/workload:1", command: "sleep 100000", stop_signal: "SIGKILL" };
const file = (services: Record<string, object>, rest: object = {}) => ({
  services: Object.fromEntries(Object.entries(services).map(([key, own]) => [key, { ...plain, ...own }])),
  ...rest,
});
const mode = (name: string, key = "a") =>
  file({ [key]: { deploy: { mode: name }, ...(name.endsWith("job") ? { command: "true" } : {}) } });
const network = (declared: object | null) =>
  file({ a: { networks: ["net"] } }, { networks: { net: declared } });
const subnet = (third: number, more: object = {}) =>
  network({ ipam: { config: [{ subnet: `172.29.${third}.0/24` }] }, ...more });
const volume = (declared: object | null) =>
  file({ a: { volumes: ["rows:/data"] } }, { volumes: { rows: declared } });
const tmpfs = (size: string) => ({ driver_opts: { type: "tmpfs", device: "tmpfs", o: `size=${size}` } });
const host = (published: number) => ({
  ports: [{ target: 80, published, mode: "host" }],
  deploy: { placement: { constraints: ["node.role == worker"] } },
});
/** A service that fails if another one has the volume, and takes its time to stop. */
const owner = {
  volumes: ["rows:/data"],
  command: [
    "sh",
    "-c",
    "mkdir /data/lock || exit 1; trap 'sleep 2; rmdir /data/lock; exit' TERM; sleep 100000 & wait",
  ],
  stop_signal: "SIGTERM",
  restart: "no",
};
const rows = { volumes: { rows: null } };
const content = (kind: string, declared: object, key = "a") =>
  file({ [key]: { [kind]: ["one"] } }, { [kind]: { one: { content: "1", ...declared } } });

const ofNetwork = (name: string, from: object | null, to: object): Change => ({
  name: `a network's ${name}`,
  from: network(from),
  to: network(to),
  refused: /a swarm cannot change a network \(\w+\); give the network another `name`$/m,
  wayOn: [network({ ...to, name: `renamed-${name.replaceAll(/\W/g, "")}` })],
});

export const CHANGES: readonly Change[] = [
  ...[
    ["replicated", "global"],
    ["global", "replicated"],
    ["replicated", "replicated-job"],
    ["replicated-job", "global-job"],
  ].map(([from = "", to = ""]): Change => ({
    name: `the mode ${from} becomes ${to} (R6)`,
    from: mode(from),
    to: mode(to),
    refused: /cannot change the mode of a service; give the service another name/,
    wayOn: [mode(to, "b")],
  })),
  {
    name: "dnsrr beside a port in the mesh",
    from: file({ a: { ports: ["8001:80"] } }),
    to: file({ a: { ports: ["8001:80"], deploy: { endpoint_mode: "dnsrr" } } }),
    refused: /give the service's ports `mode: host`/,
    wayOn: [file({ a: { ...host(8001), deploy: { endpoint_mode: "dnsrr" } } })],
  },
  {
    name: "an update of a job",
    from: mode("replicated-job"),
    to: file({ a: { command: "true", deploy: { mode: "replicated-job", update_config: { delay: "1s" } } } }),
    refused: /a job has no updates/,
  },
  {
    name: "a service with a port is renamed",
    from: file({ a: { ports: ["8002:80"] } }),
    to: file({ b: { ports: ["8002:80"] } }),
  },
  {
    name: "a service with a host's port is renamed",
    from: file({ a: host(8003) }),
    to: file({ b: host(8003) }),
  },
  {
    name: "two services swap their ports",
    from: file({ a: { ports: ["8004:80"] }, b: { ports: ["8005:80"] } }),
    to: file({ a: { ports: ["8005:80"] }, b: { ports: ["8004:80"] } }),
  },
  {
    name: "a port passes to a service of an earlier stage",
    from: file({ a: {}, b: { ports: ["8006:80"] } }),
    to: file({ a: { ports: ["8006:80"] }, b: { depends_on: ["a"] } }),
  },
  {
    name: "two services ask for one port",
    from: file({ a: { ports: ["8007:80"] } }),
    to: file({ a: { ports: ["8007:80"] }, b: host(8007) }),
    refused: /services.b.ports: \w+_a has 8007\/tcp/,
  },
  {
    name: "a service that is not pruned keeps its port",
    from: file({ a: { ports: ["8008:80"] } }),
    to: file({ b: { ports: ["8008:80"] } }),
    args: { prune: false },
    refused: /_a has 8008\/tcp/,
  },
  {
    name: "a service with a volume is renamed",
    from: file({ a: owner }, rows),
    to: file({ b: owner }, rows),
    says: /takes \w+_rows from \w+_a/,
  },
  {
    name: "a volume passes to another service",
    from: file({ a: owner, b: {} }, rows),
    to: file({ a: {}, b: owner }, rows),
    refused: /services.a: has data in \w+_rows .* add the label `digitalocean-swarm.unmount: \w+_rows`/,
    wayOn: [file({ a: { deploy: { labels: { "digitalocean-swarm.unmount": "rows" } } }, b: owner }, rows)],
  },
  {
    name: "a service that is not pruned keeps its volume",
    from: file({ a: owner }, rows),
    to: file({ b: owner }, rows),
    args: { prune: false },
    refused: /would both write to \w+_rows/,
  },
  {
    name: "a volume is renamed",
    from: volume(null),
    to: file({ a: { volumes: ["orders:/data"] } }, { volumes: { orders: null } }),
    refused: /give the new volume `name: \w+_rows`/,
  },
  {
    name: "a volume's driver_opts",
    from: volume(tmpfs("1m")),
    to: volume(tmpfs("2m")),
    refused: /give the volume another `name`/,
    wayOn: [volume({ ...tmpfs("2m"), name: "resized" })],
  },
  {
    name: "a volume gets a driver",
    from: volume(null),
    to: volume({ driver: "rclone" }),
    refused: /a changed `driver`/,
  },
  {
    name: "a volume's labels",
    from: volume(null),
    to: volume({ labels: { a: "1" } }),
    says: /warning: nodes that have the volume \w+ keep the labels/,
  },
  {
    name: "a volume becomes external",
    from: volume({ name: "handed-over" }),
    to: volume({ name: "handed-over", external: true }),
  },
  ofNetwork("internal", null, { internal: true }),
  ofNetwork("attachable", { attachable: true }, {}),
  ofNetwork("labels", { labels: { a: "1" } }, { labels: { a: "2" } }),
  ofNetwork("new option", null, { driver_opts: { "com.docker.network.driver.mtu": "1400" } }),
  ofNetwork("option is taken out (R8)", { driver_opts: { "com.docker.network.driver.mtu": "1400" } }, {}),
  {
    name: "the default network's settings are taken out",
    from: file({ a: {} }, { networks: { default: { internal: true } } }),
    to: file({ a: {} }),
    refused: /networks.default: a swarm cannot change a network \(internal\)/,
  },
  {
    name: "a network's subnet",
    from: subnet(1),
    to: subnet(2),
    refused: /\(ipam\); give the network another `name`$/m,
    wayOn: [subnet(2, { name: "second" })],
  },
  {
    name: "a network with a subnet becomes internal",
    from: subnet(3),
    to: subnet(3, { internal: true }),
    refused: /another `name` and another subnet/,
    wayOn: [subnet(4, { internal: true, name: "fourth" })],
  },
  {
    name: "a network with a subnet is renamed (R7)",
    from: subnet(5),
    to: subnet(5, { name: "fifth" }),
    refused: /its subnet overlaps that of \w+_net; choose a different subnet/,
    wayOn: [subnet(6, { name: "sixth" }), subnet(5, { name: "fifth" })],
  },
  {
    name: "a network is renamed",
    from: network(null),
    to: network({ name: "renamed" }),
    says: /removed the network \w+_net/,
  },
  {
    name: "a network gets the name of another one",
    from: network(null),
    to: network({ name: "ingress" }),
    refused: /that is not this stack's; mark it as `external`/,
  },
  {
    name: "a network becomes external",
    from: network({ name: "shared" }),
    to: network({ name: "shared", external: true }),
  },
  ...["configs", "secrets"].flatMap((kind): Change[] => [
    {
      name: `the content, name and labels of ${kind}`,
      from: content(kind, {}),
      to: content(kind, {
        content: "2",
        name: `other-${kind}`,
        labels: { a: "1" },
        template_driver: "golang",
      }),
    },
    { name: `${kind} pass to another service`, from: content(kind, {}), to: content(kind, {}, "b") },
    {
      name: `${kind} become external`,
      from: content(kind, {}),
      to: file({ a: { [kind]: ["one"] } }, { [kind]: { one: { external: true } } }),
      refused: /is external, but the swarm has no one; create it first/,
    },
  ]),
];
