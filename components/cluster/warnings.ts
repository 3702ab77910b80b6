import * as pulumi from "@pulumi/pulumi";

import { warnOfUnknownKeys } from "../common/arguments";
import { log } from "../common/log";
import { advise } from "../last-state/advice";
import { isWorld } from "../network/cidr";
import { cutsConnections } from "../network/mesh";
import { warningOf } from "../nodes/daemon";
import { warnOfSameNames } from "../nodes/droplet-names";
import type { ClusterSettings } from "./resolve";

/** Warns about arguments that are valid but probably a mistake. */
export function warnOfArguments(
  { args, ignored, software }: ClusterSettings,
  cluster: pulumi.Resource,
): void {
  warnOfSameNames(cluster);
  warnOfUnknownKeys(ignored.unknown, cluster);
  pulumi.output(args.firewall.sshFrom).apply(ranges => {
    if (ranges.some(isWorld))
      void advise(cluster, "warn", [
        "firewall.sshFrom opens SSH to the world; allowing only your own address is enough",
      ]);
  });

  pulumi.all(Object.values(software).map(({ daemon }) => daemon)).apply(daemons => {
    const warning = daemons.map(warningOf).find(Boolean);
    if (warning) void log.warn(warning, cluster);
  });

  pulumi.all(Object.values(software).map(({ dockerVersion }) => dockerVersion)).apply(versions => {
    const affectedVersion = versions.find(cutsConnections);
    if (affectedVersion)
      void log.warn(
        `Docker ${affectedVersion} drops established connections in the routing mesh whenever a task stops; set dockerVersion to 29.2.0 or later`,
        cluster,
      );
  });
}
