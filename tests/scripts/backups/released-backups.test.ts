/** Restores what the code of released versions has backed up, with the real restic. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { needing } from "../../needs";
import { checkOut, isBefore, RELEASED, scriptsFolderOf, type Version } from "../../upgrade/released-program";
import { advisedRestores, connectResticNodes, type Files, ResticNode } from "../helpers/restic-node";

const DATA = "shop_data";
const resticTest = needing("python", "openssl", "restic", "history");

jest.setTimeout(900_000);
beforeAll(connectResticNodes);

/** Lets a released version take backups, loses the droplet, and calls `check` with a node of today's code. */
async function afterBackupsBy(
  version: Version,
  backUp: (released: ResticNode) => Promise<void>,
  check: (node: ResticNode, lastFiles: Files) => Promise<void>,
): Promise<void> {
  const folder = mkdtempSync(path.join(tmpdir(), "released-"));
  try {
    checkOut(version, folder);
    const [bucket, files] = await ResticNode.with(
      async released => {
        await backUp(released);
        return [await released.call<object>("save_bucket"), await released.files(DATA)] as const;
      },
      path.join(folder, scriptsFolderOf(version)),
    );
    await ResticNode.with(async node => {
      await node.call("load_bucket", bucket);
      expect((await node.loseDroplet()).status).toBe(0);
      await check(node, files);
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

resticTest.each(RELEASED.filter(version => !isBefore(version, "0.7.0")))(
  "a backup of version %s is restored",
  version =>
    afterBackupsBy(
      version,
      async released => {
        await released.call("write", DATA, { "rows/1": "a row" });
        await released.succeed("back_up");
      },
      async (node, files) => {
        expect((await node.run("volumes restore")).error).toBe("");
        expect(await node.files(DATA)).toEqual(files);
      },
    ),
);

resticTest(
  "a backup that version 0.12.0 has hidden because of older damage is restored with the user's consent",
  () =>
    afterBackupsBy(
      "0.12.0",
      async released => {
        await released.call("fill", DATA, { rows: 100_000 });
        await released.succeed("back_up");
        const pack = (await released.objects()).find(({ size }) => size > 100_000);
        await released.call("damage", pack?.key, "alter", 0.5);
        await released.call("fill", DATA, { rows: 100_000 });
        await expect(released.succeed("back_up")).rejects.toThrow("restic check");
      },
      async (node, files) => {
        const { error } = await node.run("volumes restore --yes");
        expect(error).toMatch(/is unverified.*To restore the last good backup/);
        expect(await node.files(DATA)).toEqual({});

        expect((await node.run(advisedRestores(error)[0] ?? "")).printed).toContain("is unverified");
        expect(await node.files(DATA)).toEqual(files);
      },
    ),
);
