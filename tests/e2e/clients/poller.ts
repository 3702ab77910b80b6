import * as http from "node:http";

import { messageOf } from "../../../lab/engine/errors";

/** Samples that failed one after the other. */
export interface Outage {
  readonly from: Date;
  /** From the start of the first sample that failed to the end of the last one. */
  readonly seconds: number;
  /** Why the first one failed. */
  readonly reason: string;
}

/** A check that is repeated in the background of a scenario, and reports its failures at the end. */
export interface Poller {
  /** Stops the polling, and returns every outage. */
  stop(): Promise<Outage[]>;
}

/** Calls `sample` every `everyMs` until stopped; a rejection is a failed sample. One sample at a time. */
export function poll(everyMs: number, sample: () => Promise<void>): Poller {
  const outages: Outage[] = [];
  const stop = new AbortController();
  const loop = (async () => {
    let current: { from: Date; seconds: number; reason: string } | undefined;
    while (!stop.signal.aborted) {
      const started = new Date();
      try {
        await sample();
        current = undefined;
      } catch (error) {
        if (!current) {
          current = { from: started, seconds: 0, reason: messageOf(error) };
          outages.push(current);
        }
        current.seconds = (Date.now() - current.from.getTime()) / 1000;
      }
      await new Promise(resolve => setTimeout(resolve, everyMs));
    }
  })();
  return {
    async stop() {
      stop.abort();
      await loop;
      return outages;
    },
  };
}

/**
 * A client that tries a service's hosts in turn, as a load balancer would, starting with the one that answered last.
 * A request fails only if no host answers.
 */
export class BalancedClient {
  private good?: string;

  public constructor(
    private readonly port: number,
    private readonly hosts: () => Promise<readonly string[]>,
  ) {}

  public async ask(): Promise<void> {
    const hosts = await this.hosts();
    const inOrder = this.good && hosts.includes(this.good) ? [this.good, ...hosts] : hosts;
    const reasons: string[] = [];
    for (const host of inOrder) {
      try {
        await get(host, this.port);
        this.good = host;
        return;
      } catch (error) {
        reasons.push(`${host}: ${messageOf(error)}`);
      }
    }
    throw new Error(`no host answered: ${reasons.join("; ")}`);
  }
}

/** The time that DigitalOcean's load balancers wait for a node by default. */
const ANSWER_SECONDS = 5;

function get(host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const request = http.get(
      { host, port, path: "/", agent: false, timeout: ANSWER_SECONDS * 1000 },
      response => {
        response.resume();
        response.on("end", resolve);
        response.on("error", reject);
      },
    );
    request.on("timeout", () => request.destroy(new Error(`no answer within ${ANSWER_SECONDS} s`)));
    request.on("error", reject);
  });
}
