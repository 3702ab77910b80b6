import { spawn } from "node:child_process";

import type { Inputs } from "../../../components/swarm/commands/script";
import { FakeHost, type Outcome, where } from "./fake-host";
import { FakeStorage } from "./fake-storage";

/** A fake of age. It writes the recipient into the file, and decrypts only for that recipient. */
const AGE = `#!/bin/bash
case $1 in
  --recipient) { echo "for $2"; cat; } >"$4" ;;
  --decrypt)
    read -r identity
    read -r recipient <"$4"
    [[ $recipient == "for $identity" ]] || { echo "age: error: no identity matched any of the recipients" >&2; exit 1; }
    tail -n +2 "$4" ;;
esac
`;
/** Returns a wrapper of a tool that records the state of the engine's process while its files are read or copied. */
const noting = (tool: string) => `#!/bin/bash
echo "${tool}: $(grep State "/proc/$(<"$FAKE/engine-pid")/status")" >>"$FAKE/calls"
exec ${where(tool)} "$@"
`;

/** A fake of curl that notes the requests to the managers' port. */
const CURL = `#!/bin/bash
[[ $* == *RaftMembership/Join ]] || exec "$FAKE/bin/real-curl" "$@"
while [[ $1 != --key ]]; do shift; done
{ echo "key $(tr '\\n' ' ' <"$2")"; echo "join $(tail -c +8)"; } >>"$FAKE/calls"
printf 'HTTP/2 200 \\r\\n\\r\\ngrpc-status: %s\\r\\n' "$(cat "$FAKE/grpc-status" 2>/dev/null || echo 0)"
`;
/** The file of the engine's key. It has PEM headers that only the engine understands. */
export const KEY_FILE = "root/swarm/certificates/swarm-node.key";
export const KEY =
  "-----BEGIN PRIVATE KEY-----\nkek-version: 0\nraft-dek: x==\n\nMIGH\n-----END PRIVATE KEY-----\n";
/** The same key with autolock. */
export const LOCKED_KEY = KEY.replace("kek-version", "Proc-Type: 4,ENCRYPTED\nkek-version");
export const RAFT_LOG = "root/swarm/raft/wal-v3-encrypted/0-0.wal";

const storages: FakeStorage[] = [];
const engines: { kill: () => void }[] = [];
afterEach(() => {
  for (const storage of storages.splice(0)) storage.close();
  for (const engine of engines.splice(0)) engine.kill();
});

/** Makes a host with age, and an empty bucket. */
export async function backupHost(): Promise<{ host: FakeHost; storage: FakeStorage }> {
  const host = new FakeHost().write("bin/age", AGE).write("bin/curl", CURL);
  for (const tool of ["tar", "gzip"]) host.write(`bin/${tool}`, `#!/bin/bash\nexec ${where(tool)} "$@"\n`);
  const storage = await FakeStorage.start();
  storages.push(storage);
  return { host, storage };
}

/** Makes one of a swarm's managers. Its engine is a real process, which SIGSTOP can stop. */
export async function manager(
  others: Readonly<Record<string, "reachable" | "unreachable">>,
  leader = "a-leader",
): Promise<{ host: FakeHost; storage: FakeStorage }> {
  const { host, storage } = await backupHost();
  host.manager("the-cluster", "this-node");
  for (const [id, Reachability] of Object.entries({ "this-node": "reachable", ...others })) {
    host.node(id, { Role: "manager", Reachability, labels: { "by-hand": "yes" } });
    Object.assign(host.engine.node(id).ManagerStatus ?? {}, { Leader: id === leader });
  }
  const engine = spawn("sleep", ["600"]);
  engines.push(engine);
  host.write("engine-pid", `${engine.pid}`).write("bin/find", noting("find")).write("bin/cp", noting("cp"));
  host.write("bin/systemctl", '#!/bin/bash\ncat "$FAKE/engine-pid"\n');
  host
    .write(KEY_FILE, KEY)
    .write("root/swarm/certificates/swarm-node.crt", "the node's certificate")
    .write("root/swarm/certificates/swarm-root-ca.crt", "the root certificate")
    .write(RAFT_LOG, "the log")
    .write("root/swarm/docker-state.json", "{}");
  host
    .write("root/swarm/state.json", "[]")
    .write("root/swarm/worker/tasks.db", "tasks")
    .write("aside/.keep", "");
  return { host, storage };
}

/** Takes a backup, as the timer does. */
export function take(host: FakeHost, storage: FakeStorage): Promise<Outcome> {
  const words = { CLUSTER: "the-cluster", RECIPIENT: "age1them", STORAGE: storage.words };
  return host.run("take-backup", words, { node: "manager-1", env: { ASIDE: host.path("aside") } });
}

/** Returns the input of restore-backup.py, with a key that fits. */
export const restoring = (storage: FakeStorage): Inputs["restore-backup"] => ({
  ADVERTISE: "10.110.0.10:2377",
  LISTEN: "0.0.0.0:2377",
  DATA_PATH: "",
  STORAGE: storage.words,
  IDENTITY: "age1them\n",
  BACKUP: "",
});
