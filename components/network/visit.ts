/** Defines a working URL for `status`, as scripts/checks/visit.py does for releases and alerts. tests/url-cases.json has the cases of both. */
import type { ClientRequest, IncomingHttpHeaders, IncomingMessage, OutgoingHttpHeaders } from "node:http";

const REDIRECTS = [301, 302, 303, 307, 308];
const MOST_REDIRECTS = 20;
/** What an application responds if it has lost a page, or does not know its host name. */
export const NO_PAGE = [400, 403, 404];
/** No further sample begins after this long. A port that is not known to speak HTTP gets no longer to respond. */
export const SHORT_MS = 5000;

export interface Exchange {
  readonly response: IncomingMessage;
  /** When the handshakes ended, by `performance.now()`. */
  readonly connectedAt: number;
}

type Send<Result> = (path: string, headers: OutgoingHttpHeaders) => Promise<Result>;

/** Where a visit ends. */
export interface Page {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly isLoop: boolean;
  /** The rest of a sentence that begins with the URL. */
  readonly symptom: string;
}

/** The first exchange of a visit, its time, and the page. */
export type Visit<Result> = Result & { readonly responseMs: number; readonly page: Page };

/** Repeats a visit until it fails. Returns the last one, with the median time of all. */
export async function sample<Result extends Exchange>(
  url: URL,
  count: number,
  send: Send<Result>,
): Promise<Visit<Result>> {
  const deadline = Date.now() + SHORT_MS;
  const times: number[] = [];
  for (;;) {
    const result = await visit(url, send);
    times.push(result.responseMs);
    if (times.length >= count || Date.now() > deadline || result.page.status >= 500 || result.page.isLoop)
      return { ...result, responseMs: times.sort((a, b) => a - b)[Math.floor(times.length / 2)] ?? 0 };
  }
}

/** Sends a request, and closes its connection after the response's headers. @param read - Gets it while it is open. */
export function exchange<More>(
  request: ClientRequest,
  read: (response: IncomingMessage) => More,
): Promise<Exchange & More> {
  return new Promise((resolve, reject) => {
    let connectedAt = performance.now();
    const note = () => (connectedAt = performance.now());
    request.on("socket", socket => socket.once("connect", note).once("secureConnect", note));
    request.on("response", response =>
      resolve({ ...read(response), response: response.destroy(), connectedAt }),
    );
    request.on("error", reject).end();
  });
}

/** Follows the redirects on the URL's own host, with their cookies. */
async function visit<Result extends Exchange>(start: URL, send: Send<Result>): Promise<Visit<Result>> {
  const answer = await send(start.pathname, {});
  const first = { ...answer, responseMs: Math.round(performance.now() - answer.connectedAt) };

  const cookies = new Map<string, string>();
  let response: IncomingMessage = first.response;
  let url = start;
  for (let redirects = 0; ; redirects++) {
    const { statusCode: status = 0, headers } = response;
    if (redirects === MOST_REDIRECTS)
      return { ...first, page: { status, headers, isLoop: true, symptom: "redirects in a loop" } };

    const target = REDIRECTS.includes(status) && headers.location && onSameHost(url, headers.location);
    if (!target) {
      // The query may have a token.
      const way =
        redirects > 0 ? `redirects to ${url.pathname.replace(/;.*/, "").slice(0, 100)}, which ` : "";
      return { ...first, page: { status, headers, isLoop: false, symptom: `${way}responds with ${status}` } };
    }

    for (const cookie of headers["set-cookie"] ?? []) {
      const [, name = "", value = ""] = /^([^=;]*)=([^;]*)/.exec(cookie) ?? [];
      if (value && !/max-age=0/i.test(cookie)) cookies.set(name, `${name}=${value}`);
      else cookies.delete(name);
    }
    url = target;
    const cookie = [...cookies.values()].join("; ");
    ({ response } = await send(url.pathname + url.search, cookie ? { cookie } : {}));
  }
}

function onSameHost(url: URL, header: string): URL | undefined {
  const location = Buffer.from(header, "latin1").toString();
  if (!URL.canParse(location, url.href)) return undefined;
  const target = new URL(location, url);
  // The proxy redirects HTTP.
  if (target.protocol === "http:" && !target.port) target.protocol = url.protocol;
  return target.origin === url.origin ? target : undefined;
}
