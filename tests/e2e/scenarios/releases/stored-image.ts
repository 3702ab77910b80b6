/** Fills the cluster's image store without a build. */
import { PLACE } from "../../../../components/swarm/commands/script-copy";
import type { World } from "../../runner/world";

const STORE_IMAGE = `
import base64, gzip, hashlib, json, subprocess, sys
from images import PREFIX, store
from images.receive import Upload

name, version = sys.argv[1:]
export = "id=$(docker create lab/workload:1 true) && docker export $id && docker rm $id >&2"
layer = subprocess.check_output(export, shell=True)
diff_id = "sha256:" + hashlib.sha256(layer).hexdigest()
store.link(diff_id, store.add_bytes(gzip.compress(layer, 1)))

config = {
    "architecture": "amd64",
    "os": "linux",
    "config": {"Env": ["IMAGE_VERSION=" + version]},
    "rootfs": {"type": "layers", "diff_ids": [diff_id]},
}
Upload(sys.stdin.buffer).image(name, base64.b64encode(json.dumps(config).encode()))
print(PREFIX + name)
`;

/** Stores a copy of lab/workload:1 that has the variable IMAGE_VERSION, and returns the image's name. */
export function storeImage(world: World, repository: string, version: number): Promise<string> {
  const name = `${repository}:${String(version).padStart(16, "0")}`;
  return world.onControl(`cd ${PLACE} && python3 - ${name} ${version}`, STORE_IMAGE);
}
