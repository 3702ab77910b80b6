/** Waits for a page, as a visitor's browser gets it. */
import * as http from "node:http";
import * as https from "node:https";
import { isIP } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

import { CommandFailed, messageOf } from "../../commands/common/process";
import { lookUp } from "../../components/network/name-lookup";

/** The longest wait, in seconds. It includes a second attempt to get a certificate, if the DNS record was late. */
const PAGE_SECONDS = 900;

/** @throws CommandFailed if the page does not have this text in time. */
export async function awaitPage(url: string, wanted: string, signal: AbortSignal): Promise<void> {
  let answer = "";
  for (const end = Date.now() + PAGE_SECONDS * 1000; Date.now() < end; await sleep(2000, 0, { signal })) {
    answer = await pageAt(new URL(url)).catch(messageOf);
    if (answer === wanted) return;
  }
  throw new CommandFailed(
    `${url} has not answered "${wanted}" within ${PAGE_SECONDS} s. The last result: ${answer}`,
  );
}

/** Asks the name server itself, because the system's cache may remember that the name did not exist. */
async function pageAt(url: URL): Promise<string> {
  const [hostname] = isIP(url.hostname) ? [url.hostname] : await lookUp(url.hostname, "A");
  if (!hostname) throw new Error(`${url.hostname} has no A record`);
  const { get } = url.protocol === "https:" ? https : http;
  const options = {
    hostname,
    headers: { host: url.host },
    agent: false,
    signal: AbortSignal.timeout(10_000),
  };
  return text(
    await new Promise<http.IncomingMessage>((resolve, reject) =>
      get(url, options, resolve).on("error", reject),
    ),
  );
}
