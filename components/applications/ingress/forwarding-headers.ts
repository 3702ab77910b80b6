/**
 * Lists the spellings with which a client could forge a forwarding header.
 *
 * A server that turns header names into variables reads several names as one. PHP reads `X.Real.Ip` and `X_Real_Ip` as
 * `X-Real-Ip`, and some CGI servers do that for all punctuation: https://doc.traefik.io/traefik/security/header-aliases/
 *
 * Traefik's own remedy, `aliasHeadersStrategy=delete`, also drops harmless headers such as `api_key`. That flag also needs
 * Traefik 3.7.12, and a running proxy keeps its older image. So the proxy removes these spellings by name.
 */

/** The punctuation that a header's name may contain: https://www.rfc-editor.org/rfc/rfc9110#section-5.6.2 */
const PUNCTUATION = "-_.!#$%&'*+^`|~";
/** The punctuation that PHP and WSGI servers confuse. */
const COMMON_PUNCTUATION = "-_.";

/** Each spelling costs time in every request, so only the headers with the client's address get all punctuation. */
const ADDRESS_HEADERS = ["X-Forwarded-For", "X-Real-Ip"];
const OTHER_HEADERS = ["Host", "Method", "Port", "Prefix", "Proto", "Server", "Uri"].map(
  word => `X-Forwarded-${word}`,
);

/**
 * Returns the other spellings of a name. As in Go's canonical form, only a dash is followed by a capital, which saves
 * Traefik a conversion in each request.
 */
function aliasesOf(name: string, punctuation: string): string[] {
  const [first = "", ...words] = name.split("-");
  let spellings = [first];
  for (const word of words) {
    const endings = punctuation.split("").map(mark => mark + (mark === "-" ? word : word.toLowerCase()));
    spellings = spellings.flatMap(start => endings.map(ending => start + ending));
  }
  return spellings.filter(spelling => spelling !== name);
}

/** The headers that only a forger sends. Traefik itself overwrites the usual spellings, but passes on `Forwarded`. */
export const FORGED_HEADERS: readonly string[] = [
  "Forwarded",
  ...ADDRESS_HEADERS.flatMap(name => aliasesOf(name, PUNCTUATION)),
  ...OTHER_HEADERS.flatMap(name => aliasesOf(name, COMMON_PUNCTUATION)),
];
