import { createHash } from "node:crypto";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";

/**
 * A bucket on loopback, with object lock: it refuses an upload without its checksum. It lists two keys at a time, in version 1. It checks no
 * signatures, because tests/scripts/shared/storage.test.ts tests them.
 */
export class FakeStorage {
  public readonly objects = new Map<string, Buffer>();
  /** Method and path of every request. */
  public readonly asked: string[] = [];
  /** The message with which every request is refused, if it is set. */
  public refusal?: string;
  private readonly server = createServer((request, response) => {
    void this.answer(request).then(([status, body]) => response.writeHead(status).end(body));
  });

  /** Starts to listen. */
  public static async start(): Promise<FakeStorage> {
    const storage = new FakeStorage();
    await new Promise<void>(resolve => storage.server.listen(0, "127.0.0.1", resolve));
    return storage;
  }

  /** Returns the storage's settings as the scripts take them. */
  public get words(): string {
    const { port } = this.server.address() as AddressInfo;
    const place = { endpoint: `http://127.0.0.1:${port}`, region: "fra1", bucket: "the-bucket" };
    return JSON.stringify({ ...place, prefix: "prod", access_key_id: "me", secret_access_key: "MINE" });
  }

  public close(): void {
    this.server.closeAllConnections();
    this.server.close();
  }

  private async answer(request: IncomingMessage): Promise<[number, Buffer | string]> {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://storage");
    this.asked.push(`${request.method} ${pathname}`);
    const body = await buffer(request);
    if (this.refusal !== undefined) return [403, `<Error><Message>${this.refusal}</Message></Error>`];
    const key = pathname.slice("/the-bucket/".length);
    if (request.method === "PUT") {
      if (request.headers["content-md5"] !== createHash("md5").update(body).digest("base64"))
        return [400, "<Error><Message>Content-MD5 is missing or wrong</Message></Error>"];
      this.objects.set(key, body);
      return [200, ""];
    }
    if (key) return this.objects.has(key) ? [200, this.objects.get(key) ?? ""] : [404, ""];
    const after = searchParams.get("marker") ?? "";
    const keys = [...this.objects.keys()]
      .sort()
      .filter(one => one.startsWith(searchParams.get("prefix") ?? "") && one > after);
    const contents = keys.slice(0, 2).map(listed => `<Contents><Key>${listed}</Key></Contents>`);
    const isTruncated = `<IsTruncated>${keys.length > 2}</IsTruncated>`;
    return [200, `<ListBucketResult>${isTruncated}${contents.join("")}</ListBucketResult>`];
  }
}
