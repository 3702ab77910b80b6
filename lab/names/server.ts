/** A DNS server for droplets. It responds immediately, with NXDOMAIN for unknown names. */
import { createSocket, type Socket } from "node:dgram";

import { AUTHORITATIVE_ANSWER, decode, encode } from "dns-packet";

/** A record in a DNS response. */
export interface Answer {
  readonly name: string;
  readonly type: "A" | "NS";
  readonly ttl: number;
  readonly data: string;
}

/** Returns the DNS records with this name and type, or `undefined` if the name does not exist. */
export type LookUp = (name: string, type: string) => Answer[] | undefined;

const NO_SUCH_NAME = 3;

/** A DNS server that listens on UDP. */
export class NameServer {
  private readonly socket: Socket = createSocket("udp4");

  public constructor(lookUp: LookUp) {
    this.socket.on("message", (message, { address, port }) => {
      const response = responseTo(message, lookUp);
      if (response !== undefined) this.socket.send(response, port, address);
    });
  }

  /**
   * Starts listening.
   * @returns The port that was bound. If `port` is 0, a free port is chosen.
   * @throws If the port is in use, or requires root.
   */
  public listen(address: string, port: number): Promise<number> {
    return new Promise((resolve, reject) => {
      this.socket.once("error", error =>
        reject(
          new Error(`the DNS server could not listen at ${address}:${port}: ${error.message}`, {
            cause: error,
          }),
        ),
      );
      this.socket.bind(port, address, () => resolve(this.socket.address().port));
    });
  }

  public close(): void {
    this.socket.close();
  }
}

function responseTo(message: Buffer, lookUp: LookUp): Buffer | undefined {
  let query;
  try {
    query = decode(message);
  } catch {
    // Ignore packets that are not valid DNS messages.
    return undefined;
  }
  const [question] = query.questions ?? [];
  if (query.type !== "query" || question === undefined) return undefined;
  const found = lookUp(question.name, question.type);
  return encode({
    id: query.id,
    type: "response",
    flags: AUTHORITATIVE_ANSWER | ((query.flags ?? 0) & 0x0100) | (found === undefined ? NO_SUCH_NAME : 0),
    questions: [question],
    answers: found ?? [],
  });
}
