import * as pulumi from "@pulumi/pulumi";

import type { MissingVolume } from "../../../components/nodes/missing-volumes";
import { type Disk, mountPointsOf } from "../../../components/nodes/volumes";
import { valueOf } from "../helpers/mocks";

test.each([
  ["is attached", ["volume"], undefined, ["/mnt/data"]],
  ["waits for a new droplet", [], undefined, []],
  ["was detached from this droplet or deleted", [], "droplet", ["/mnt/data"]],
  ["was missing only on the previous droplet", [], "previous", []],
])("the folders that outlive a droplet, if its volume %s", async (_, attached, missingOn, expected) => {
  const droplet = { id: pulumi.output("droplet"), volumeIds: pulumi.output(attached) };
  const disks = [{ name: "data", volume: { id: pulumi.output("volume") } }] as unknown as Disk[];
  const missing = (missingOn ? [{ key: "data", dropletId: missingOn }] : []) as MissingVolume[];

  const paths = mountPointsOf({}, droplet, disks, { missing: Promise.resolve(missing) });

  expect(await valueOf(paths)).toEqual(expected);
});
