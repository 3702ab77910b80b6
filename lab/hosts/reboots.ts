/** Detects reboots that are started from inside a droplet. */
import { createInterface } from "node:readline";

import type Docker from "dockerode";

import { messageOf } from "../engine/errors";
import { LAB_LABEL } from "../engine/paths";
import { waitFor } from "../engine/wait";
import { DROPLET_LABEL } from "./container-settings";

/** The exit status of a container after a reboot from inside: the kernel reports its init process as killed by SIGHUP. */
const REBOOTED = 129;

/** The fields of Docker's `die` event that this module reads. */
interface DieEvent {
  readonly Actor: { readonly ID: string; readonly Attributes: Readonly<Record<string, string>> };
}

/** Waits until Docker lists a container as `exited`, which happens some time after the `die` event. */
async function awaitExited(docker: Docker, id: string): Promise<void> {
  const filters = { id: [id], status: ["exited"] };
  await waitFor({ what: `container ${id} to be listed as exited`, timeoutMs: 30_000 }, async () =>
    (await docker.listContainers({ filters })).length > 0 ? true : undefined,
  );
}

/** Calls `rebooted` with a droplet's id whenever its container has exited because of a reboot from inside the droplet. */
export async function watchReboots(
  docker: Docker,
  lab: string,
  rebooted: (id: number) => void,
  report: (line: string) => void,
): Promise<void> {
  const label = [`${LAB_LABEL}=${lab}`];
  try {
    const events = await docker.getEvents({ filters: { type: ["container"], event: ["die"], label } });
    createInterface({ input: events }).on("line", line => {
      const { ID, Attributes } = (JSON.parse(line) as DieEvent).Actor;
      if (Number(Attributes.exitCode) !== REBOOTED) return;
      awaitExited(docker, ID)
        .then(() => rebooted(Number(Attributes[DROPLET_LABEL])))
        .catch((error: unknown) => report(messageOf(error)));
    });
  } catch (error) {
    report(`could not watch Docker's events, so droplets that reboot will stay off: ${messageOf(error)}`);
  }
}
