/** A connection to the image store of a cluster's first manager. nodes-program/src/images/receive.py is its other end. */
import { createReadStream } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import { STORE_PREFIX } from "../../../common/image-store";
import { quote } from "../../../common/quote";
import { type Login, NO_CONNECTION, RemoteError, RemoteProgram } from "../../../ssh/remote-program";
import { asRoot } from "../../../ssh/sudo";
import type { ExportedImage, LayerFile } from "./exported";

const SCRIPTS = "/usr/local/lib/digitalocean-swarm-store";
const NO_STORE =
  "the cluster has no image store. Set its `imageStore` to true, and deploy the cluster's Pulumi stack first";
/** A reserved IP needs a moment to reach a new droplet. */
const CONNECT_SECONDS = 60;
/** The manager may first copy an image from another one, or check a large layer. */
const RESPONSE_SECONDS = 900;
/** After this time, an open connection counts as lost. */
const RECHECK_SECONDS = 3;

const nameInStore = (image: string): string => image.slice(STORE_PREFIX.length);

/** Logs in to the manager, and starts the program that receives images. */
function startReceiver(login: Login): RemoteProgram {
  const command = `cd ${SCRIPTS} 2>/dev/null || { echo ${quote(NO_STORE)} >&2; exit 1; }; exec ${asRoot(login.user)}python3 -ES -m images.receive`;
  return new RemoteProgram(login, command);
}

/** A login to the store that was started before the images may be sent. */
export interface EarlyStore {
  /** Asks again which images the store lacks. Returns `undefined` if the login has failed or the connection is lost. */
  resume(): Promise<Store | undefined>;
  close(): void;
}

export class Store {
  /** The images that the store did not have when it was last asked. */
  public missing: readonly string[] = [];

  private constructor(
    private readonly program: RemoteProgram,
    private readonly images: readonly string[],
  ) {}

  /**
   * Connects to the image store over SSH, and finds out which of the images the store lacks. A failed connection is
   * retried for `CONNECT_SECONDS`.
   * @throws RemoteError
   */
  public static async open(login: Login, images: readonly string[]): Promise<Store> {
    const deadline = Date.now() + CONNECT_SECONDS * 1000;
    for (;;) {
      try {
        return await new Store(startReceiver(login), images).findMissing(RESPONSE_SECONDS);
      } catch (error) {
        if (!(error instanceof RemoteError && error.code === NO_CONNECTION) || Date.now() > deadline)
          throw error;
        await sleep(2000);
      }
    }
  }

  /** Tries once to do the work of `open` in the background. After a failure, the caller uses `open`, which reports the cause. */
  public static openEarly(login: Login, images: readonly string[]): EarlyStore {
    const store = new Store(startReceiver(login), images);
    const opened = store.findMissing(RESPONSE_SECONDS).catch(() => undefined);
    return {
      resume: async () => (await opened)?.findMissing(RECHECK_SECONDS).catch(() => undefined),
      close: () => store.close(),
    };
  }

  /** Sends the layers that the store lacks, and then the config. @returns the number of bytes sent. */
  public async send(
    image: string,
    exported: ExportedImage,
    onProgress: (done: number, total: number) => void,
  ): Promise<number> {
    const { missing } = await request(this.program, {
      action: "lacks-layers",
      names: [...exported.layers.keys()],
    });
    const layers = [];
    for (const [diffId, compress] of exported.layers)
      if (missing.includes(diffId)) layers.push({ diffId, ...(await compress()) });

    const total = layers.reduce((sum, { size }) => sum + size, 0);
    let resumed = 0;
    let sent = 0;
    for (const { diffId, ...layer } of layers) {
      const { digest, size } = layer;
      const { offset } = await request<{ offset: number }>(this.program, {
        action: "layer",
        diff_id: diffId,
        digest,
        size,
      });
      resumed += offset;
      await this.sendBytes(layer, offset, bytes => {
        sent += bytes;
        onProgress(resumed + sent, total);
      });
    }

    await request(this.program, {
      action: "image",
      name: nameInStore(image),
      config: exported.config.toString("base64"),
    });
    return sent + exported.config.length;
  }

  public close(): void {
    this.program.close();
  }

  /** Updates `missing`. Closes the connection after a failure. */
  private async findMissing(seconds: number): Promise<this> {
    try {
      const names = this.images.map(nameInStore);
      const { missing } = await request(this.program, { action: "lacks-images", names }, seconds);
      this.missing = missing.map(name => STORE_PREFIX + name);
      return this;
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /**
   * Sends a layer's file from the offset `start`, and waits for the store's confirmation. The writes need no timeout:
   * ssh closes a dead connection, and the manager closes an idle connection.
   */
  private async sendBytes(
    { file }: LayerFile,
    start: number,
    onSent: (bytes: number) => void,
  ): Promise<void> {
    for await (const chunk of createReadStream(file, { start }) as AsyncIterable<Buffer>) {
      // After a failed write, the wait for the response below reports the cause.
      if (await new Promise(resolve => this.program.stdin.write(chunk, resolve))) break;
      onSent(chunk.length);
    }
    await this.program.response(RESPONSE_SECONDS);
  }
}

function request<Response = { missing: string[] }>(
  program: RemoteProgram,
  body: object,
  seconds = RESPONSE_SECONDS,
): Promise<Response> {
  program.stdin.write(`${JSON.stringify(body)}\n`);
  return program.response(seconds);
}
