import * as assert from "node:assert/strict";

/** Which of a node's addresses was tried. */
export type AddressKind = "public" | "private" | "reserved IP";

/** An attempt to reach something, with its intended outcome and the one that was seen. */
export interface Attempt {
  readonly from: string;
  readonly to: string;
  readonly at?: AddressKind;
  /** The port and protocol, or the credential, that was tried. */
  readonly what: string;
  readonly intended: string;
  readonly seen: string;
}

/** Asserts that each attempt came out as intended. */
export function checkAttempts(attempts: readonly Attempt[]): void {
  const others = attempts.filter(({ intended, seen }) => intended !== seen);
  assert.ok(attempts.length > 0, "nothing was tried");
  assert.equal(
    others.length,
    0,
    `${others.length} of ${attempts.length} attempts came out otherwise than intended:\n${others.map(describe).join("\n")}`,
  );
}

/** The target of an attempt: a port at an address, or only a protocol if that has no ports. */
interface Tried {
  readonly to: string;
  readonly at: AddressKind;
  /** @default "tcp" */
  readonly protocol?: keyof typeof NAMES;
  readonly port?: number;
}

const NAMES = { tcp: "TCP", udp: "UDP", esp: "ESP (IP protocol 50)", icmp: "ICMP echo" };

/** Pairs each attempt with its outcome, and with the intended one. */
export function attemptsOf<T extends Tried, Outcome extends string>(
  from: string,
  tried: readonly T[],
  seen: readonly Outcome[],
  // The types make a misspelt outcome an error.
  intended: (one: T) => NoInfer<Outcome>,
): Attempt[] {
  return tried.map((one, i) => {
    const { to, at, protocol = "tcp", port } = one;
    return {
      from,
      to,
      at,
      what: port === undefined ? NAMES[protocol] : `${port}/${protocol}`,
      intended: intended(one),
      seen: seen[i] ?? "nothing",
    };
  });
}

function describe({ from, to, at, what, intended, seen }: Attempt): string {
  return `${from} -> ${to}${at ? ` (${at})` : ""}, ${what}: ${seen}, not ${intended}`;
}
