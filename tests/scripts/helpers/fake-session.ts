/** Lets the CLI's real code talk to the real scripts: the manager's on the fake engine, and disk.sh on a folder for each node. */
import { spawn } from "node:child_process";

import type { Session } from "../../../commands/remote/session";
import type { FakeHost } from "./fake-host";
import { DISKS } from "./refusal";

/** The calls of disk.sh. `$ROOT` is the node's data root, and `$ROOT.user` names a container that uses every volume. */
const DOCKER = `#!/bin/bash
name=\${!#}
case "$1 $2" in
"info "*) echo "$ROOT" ;;
"ps --filter") cat "$ROOT.user" 2>/dev/null || true ;;
"volume ls") ls "$ROOT/volumes" ;;
"volume create") mkdir -p "$ROOT/volumes/$name/_data" ;;
"volume rm") rm -r "$ROOT/volumes/$name" ;;
"volume inspect")
  [ -d "$ROOT/volumes/$name" ] || exit 1
  case $4 in *Driver*) echo local ;; *Labels*) echo null ;; *) echo "$ROOT/volumes/$name/_data" ;; esac ;;
esac`;
/** A node has 1 GiB free, unless `$ROOT.free` has another number. */
const DF = '#!/bin/bash\necho "$(cat "$ROOT.free" 2>/dev/null || echo 1073741824) /"';

/** Returns the path of a file in a node's volume, relative to the fake host. */
export const inVolume = (node: string, volume: string, file: string): string =>
  `${DISKS}/${node}/volumes/${volume}/_data/${file}`;

/** @param report - Gets the lines of progress. */
export async function sessionOn(
  host: FakeHost,
  report: Session["report"] = () => undefined,
): Promise<Session> {
  const env = await host.environment();
  const nodes = [...host.engine.nodes.keys()].map(name => ({ name, hostname: `host-${name}`, nodeId: name }));
  for (const { name } of nodes) host.write(`${DISKS}/${name}/volumes/metadata.db`, "");
  host.write("bin/node/docker", DOCKER).write("bin/node/df", DF);

  const start = (node: string, [program = "", ...args]: readonly string[]) => {
    const cwd = host.directory;
    if (program === "bash") {
      const PATH = `${host.path("bin/node")}:${process.env.PATH ?? ""}`;
      return spawn(program, args, { cwd, env: { PATH, ROOT: host.path(`${DISKS}/${node}`) } });
    }

    // With -ES and a file, the host's Python uses the test's clock.
    const [loader = "", seconds = ""] = args.slice(-2);
    host.write("loader.py", loader);
    return spawn(host.path("bin/python3"), ["-ES", "loader.py", seconds], { cwd, env });
  };
  const ssh = {
    start(...args: Parameters<typeof start>) {
      const child = start(...args);
      // A script that refuses exits before it has read its input.
      child.stdin.on("error", () => undefined);
      return child;
    },
  };
  return { cluster: { nodes }, ssh, report } as unknown as Session;
}
