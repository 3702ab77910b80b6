import type * as pulumi from "@pulumi/pulumi";

import { map, parseEnum, type Reader, type Report } from "../common/reader";
import { DOCKER_MIRROR, type PoolOptions, SecurityUpdates } from "./args";
import { mergeCloudInits, parseCloudInit } from "./cloud-init";
import { mergeDaemons, parseDaemon } from "./daemon";
import type { SOFTWARE } from "./table";
import type { HostSoftware } from "./user-data";

/** The valid format of `dockerMirror`. It is strict because the URL is written into an apt sources line. */
const MIRROR = /^https?:\/\/([a-z0-9.-]+|\[[0-9a-f:.]+\])(:\d{1,5})?(\/[\w.~-]+)*$/i;

interface SoftwareArgs extends Pick<PoolOptions, keyof typeof SOFTWARE> {
  readonly dockerMirror?: pulumi.Input<string>;
  readonly securityUpdates?: pulumi.Input<SecurityUpdates>;
}

/** Validates the software settings that apply to all hosts of a cluster. */
export function resolveSoftware(reader: Reader, args: SoftwareArgs, maintenance: string): HostSoftware {
  return {
    maintenance,
    dockerVersion: reader.read("dockerVersion", args.dockerVersion ?? "any", parseVersion),
    dockerMirror: reader.read("dockerMirror", args.dockerMirror ?? DOCKER_MIRROR, (mirror, report) => {
      if (!MIRROR.test(mirror))
        report(
          `"${mirror}" is not the address of a mirror of \`${DOCKER_MIRROR}\`: http or https, without credentials and without a slash at the end`,
        );
      return mirror;
    }),
    securityUpdates:
      args.securityUpdates === undefined
        ? undefined
        : reader.read("securityUpdates", args.securityUpdates, parseEnum(Object.values(SecurityUpdates))),
    daemon: reader.read("daemon", args.daemon ?? {}, parseDaemon),
    cloudInit: reader.read("cloudInit", args.cloudInit ?? "", parseCloudInit),
  };
}

/** Returns the software settings of a pool's hosts: the cluster's settings, overridden by the pool's own. */
export function resolvePoolSoftware(
  reader: Reader,
  path: string,
  { dockerVersion, daemon, cloudInit }: PoolOptions,
  cluster: HostSoftware,
): HostSoftware {
  const software = { ...cluster };
  if (dockerVersion !== undefined)
    software.dockerVersion = reader.read(`${path}.dockerVersion`, dockerVersion, parseVersion);

  if (daemon !== undefined) {
    const both = { common: cluster.daemon, pool: reader.read(`${path}.daemon`, daemon, parseDaemon) };
    software.daemon = map(both, ({ common, pool }) => mergeDaemons(common, pool));
  }

  if (cloudInit !== undefined) {
    const both = {
      common: cluster.cloudInit,
      pool: reader.read(`${path}.cloudInit`, cloudInit, parseCloudInit),
    };
    software.cloudInit = reader.read(`${path}.cloudInit`, both, ({ common, pool }, report) =>
      mergeCloudInits(common, pool, report),
    );
  }

  return software;
}

/** Returns the `dockerVersion` argument, and reports a validation error if its format is invalid. */
function parseVersion(version: string, report: Report): string {
  if (!/^(any|distribution|\d+\.\d+\.\d+)$/.test(version))
    report(`"${version}" is not one of \`any\`, \`distribution\` or a version such as \`28.5.1\``);
  return version;
}
