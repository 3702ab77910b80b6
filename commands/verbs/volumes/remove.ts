/** `volumes remove`: deletes a volume that no service uses. */
import { CommandFailed } from "../../common/process";
import { confirm } from "../../common/prompt";
import { nodeOf } from "../../pulumi/cluster";
import { Disk } from "../../remote/disk";
import { Manager } from "../../remote/manager";
import type { Session } from "../../remote/session";

export interface RemoveOptions {
  readonly from?: string;
  readonly yes?: boolean;
}

/**
 * Deletes an unused volume after confirmation. For a host path, removes only the node label that tracks the
 * path, because other programs on the host may use its files.
 */
export async function removeData(
  session: Session,
  name: string,
  { from, yes }: RemoveOptions,
): Promise<void> {
  const source = from === undefined ? "" : nodeOf(session.cluster, from).hostname;
  const request = { action: "remove", name, source } as const;
  const disk = new Disk(session, (await Manager.request<{ from: string }>(session, request)).from);
  const isPath = name.startsWith("/");
  session.report(
    isPath
      ? `After this, ${name} on ${disk.name} is no longer backed up, and no longer prevents the node's removal. The files are not deleted.`
      : `This deletes ${name} on ${disk.name}. The volume's backups are kept.`,
  );
  if (!yes && !(await confirm())) throw new CommandFailed("nothing was removed");

  // The manager checks again, because a deployment may have begun to use the data during the question.
  await Manager.with(session, { ...request, source: disk.hostname }, async manager => {
    await manager.response();
    const users = isPath ? "" : await disk.run("remove", name);
    if (users)
      throw new CommandFailed(
        `${name} is mounted by ${users.split("\n").join(", ")}: first stop each container that mounts the volume`,
      );
    await manager.finish();
  });
  session.report(`${name} is removed`);
}
