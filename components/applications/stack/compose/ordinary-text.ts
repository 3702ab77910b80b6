/** Recognizes texts that consist only of words, numbers and punctuation, as settings do and keys do not. */

/** Splits a name or a text into its words and numbers, in lower case: `dbPassword2` has `db`, `password` and `2`. */
export const wordsOf = (text: string): string[] => partsOf(text).map(part => part.toLowerCase());

const partsOf = (text: string): string[] => text.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+|\d+/g) ?? [];

const KNOWN_PART = new RegExp(
  [
    // The middle of a time, the format of a date, and an escape in a URL
    /\d\dT\d\d|\b(yy|YY|MM|dd|DD|HH|mm|ss)+\b|%[\dA-F]{2}(?=[a-zA-Z%]|$)/,
    // The sizes of Java's memory
    /-X(ms|mx|mn|ss)\d+[kmgKMG]\b/,
    // The versions in `S3Boto3Storage`, `MySQL8Dialect` and `http2client`
    /\b[sS]3([bB]oto3)?|(?<=SQL|\bhttp)\d{1,2}/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "g",
);
/** A value may have this many short codes, such as `k8s` or `utf8mb4`. */
const MAX_CODES = 2;
const MAX_CODE_LENGTH = 7;

/** Returns whether no part of a text looks random, or like a password that a person has made up. */
export function isOrdinaryText(text: string): boolean {
  if (text.split(/[\s,]+/).some(looksMadeUp)) return false;

  const codes = new Set(
    text
      .replaceAll(KNOWN_PART, " ")
      .match(/[a-z\d]+/gi)
      ?.filter(run => !isWordOrNumber(run)),
  );
  return codes.size <= MAX_CODES && [...codes].every(isShortCode);
}

/** Matches passwords such as `Tulip2019`, `s3cr3t!` and `x9$k#2Lm`. */
function looksMadeUp(token: string): boolean {
  if (/(?<![a-zA-Z\d/])[A-Z][a-z]{3,}\d{2,}(?![a-z\d.])/.test(token)) return true;

  // A licence key has groups of equal length.
  if (/^(\w{4}(-\w{4}){2,}|\w{5}(-\w{5}){2,}|\w{6}(-\w{6}){2,})$/.test(token))
    return /\d[a-z]|[A-Z]/.test(token);

  const isAddressOrColor = /^[\w+:]+:\/\/|\.[a-z]{2,}\b|^(-|#[\da-f]{3,8}$)/i.test(token);
  const hasSymbolAtWord = /[a-z\d][!@#$%^&*+?][a-z\d]|[a-z\d][!#$]+$/i.test(token);
  return !isAddressOrColor && hasSymbolAtWord && /\d/.test(token) && /[a-z].*[a-z]/i.test(token);
}

/** Matches `shop`, `shop2024`, `512Mi`, `HS256` and `MaxRAMPercentage`. */
function isWordOrNumber(run: string): boolean {
  if (/^\d{1,15}$|^\d{1,10}([g-zG-Z][a-zA-Z]?|[bBdD]|[a-z]{3,7})$/.test(run)) return true;

  const parts = partsOf(run.replace(/\d{1,4}$/, ""));
  const [first = ""] = parts;
  if (parts.length === 1)
    return /^([A-Z]{1,14}|[A-Z]?[a-z]{1,24})$/.test(first) && (first.length < 7 || isPronounceable(first));

  const others = parts.filter(part => !/[a-z]/.test(part) || part.length < 2 || !isPronounceable(part));
  const letters = parts.join("").length;
  return (
    others.length <= 1 &&
    others.every(part => part.length <= 4) &&
    letters >= (parts.length > 2 ? 3.5 : 3) * parts.length
  );
}

/** Words have vowels, and few of the rarest letters. */
function isPronounceable(word: string): boolean {
  const count = (letters: RegExp) => word.match(letters)?.length ?? 0;
  return (
    count(/[aeiouy]/gi) >= word.length / (word.length < 14 ? 6 : 4) &&
    count(/[jqxz]/gi) <= 1 + word.length / 12 &&
    !/[^aeiouy]{6}/i.test(word)
  );
}

/** Six or seven characters that keep changing their kind are random. */
const isShortCode = (code: string): boolean =>
  code.length <= 5 ||
  (code.length <= MAX_CODE_LENGTH && !/[a-z].*[A-Z].*[a-z]|[A-Z].*\d.*[a-z].*\d/.test(code));
