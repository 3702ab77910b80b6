/** Defines a working URL for `status`, as nodes-program/src/checks/visit.py does for releases and alerts. tests/url-cases.json has the cases of both. */
import type { ClientRequest, IncomingHttpHeaders, IncomingMessage, OutgoingHttpHeaders } from "node:http";

const REDIRECT_STATUSES = [301, 302, 303, 307, 308];
const MAX_REDIRECTS = 20;
/** What an application responds if it has lost a page, or does not know its host name. */
export const NO_PAGE = [400, 403, 404];
/** How long a page may take. tests/url-limits.json keeps both time limits equal to those of visit.py. */
export const REQUEST_MS = 20_000;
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

/**
 * Requests a URL up to `count` times, following redirects. Stops early after a server error, a redirect loop
 * or `SHORT_MS`. Returns the last result, with the median response time of all requests.
 */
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

/**
 * Sends a request, and closes its connection once the response's headers have arrived.
 *
 * @param read - Extracts additional fields for the result while the connection is still open.
 */
export function exchange<More>(
  request: ClientRequest,
  read: (response: IncomingMessage) => More,
): Promise<Exchange & More> {
  return new Promise((resolve, reject) => {
    let connectedAt = performance.now();
    const markConnected = () => (connectedAt = performance.now());
    request.on("socket", socket =>
      socket.once("connect", markConnected).once("secureConnect", markConnected),
    );
    request.on("response", response =>
      resolve({ ...read(response), response: response.destroy(), connectedAt }),
    );
    request.on("error", reject).end();
  });
}

/**
 * Requests a URL, and follows its redirects on the same host, with cookies. Returns the first response and
 * the final page.
 */
async function visit<Result extends Exchange>(start: URL, send: Send<Result>): Promise<Visit<Result>> {
  const firstExchange = await send(start.pathname, {});
  const first = { ...firstExchange, responseMs: Math.round(performance.now() - firstExchange.connectedAt) };

  const cookies = new Map<string, string>();
  let response: IncomingMessage = first.response;
  let url = start;
  for (let redirects = 0; ; redirects++) {
    const { statusCode: status = 0, headers } = response;
    if (redirects === MAX_REDIRECTS)
      return { ...first, page: { status, headers, isLoop: true, symptom: "redirects in a loop" } };

    const target =
      REDIRECT_STATUSES.includes(status) && headers.location && sameOriginRedirect(url, headers.location);
    if (!target) {
      // The query may have a token.
      const redirectClause =
        redirects > 0 ? `redirects to ${url.pathname.replace(/;.*/, "").slice(0, 100)}, which ` : "";
      return {
        ...first,
        page: { status, headers, isLoop: false, symptom: `${redirectClause}responds with ${status}` },
      };
    }

    for (const cookie of headers["set-cookie"] ?? []) {
      const [, name = "", value = ""] = /^([^=;]*)=([^;]*)/.exec(cookie) ?? [];
      // A server deletes a cookie with an empty value or with `Max-Age=0`.
      if (value && !/max-age=0/i.test(cookie)) cookies.set(name, `${name}=${value}`);
      else cookies.delete(name);
    }
    url = target;
    const cookie = [...cookies.values()].join("; ");
    ({ response } = await send(url.pathname + url.search, cookie ? { cookie } : {}));
  }
}

/**
 * Returns the URL in a redirect's `Location` header, or `undefined` if that URL is invalid or has another
 * origin.
 */
function sameOriginRedirect(url: URL, header: string): URL | undefined {
  // Node.js decodes headers as Latin-1, but browsers read this header as UTF-8.
  const location = Buffer.from(header, "latin1").toString();
  if (!URL.canParse(location, url.href)) return undefined;
  const target = new URL(location, url);
  // Keep the current protocol, because the proxy would redirect plain HTTP back to HTTPS.
  if (target.protocol === "http:" && !target.port) target.protocol = url.protocol;
  return target.origin === url.origin ? target : undefined;
}
