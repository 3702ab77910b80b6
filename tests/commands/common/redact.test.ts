import { REDACTED, redactor, textsIn } from "../../../commands/common/redact";
import { KEY, OUTPUTS } from "../helpers/fixtures";

const PASSWORD = 'correct/horse\'battery & "staple"';
const SECRETS = { ...OUTPUTS, password: PASSWORD };
const redact = redactor([OUTPUTS.sshPrivateKey, OUTPUTS.workerToken, OUTPUTS.unlockKey, PASSWORD]);
const line = KEY.split("\n")[1] ?? "";

test.each([
  ["as it is", PASSWORD],
  ["in JSON", JSON.stringify({ password: PASSWORD })],
  ["in JSON within JSON", JSON.stringify(JSON.stringify({ sshPrivateKey: KEY }))],
  ["in a shell's words", `echo '${PASSWORD.replaceAll("'", `'\\''`)}'`],
  ["in a URL", `https://example.com/?q=${encodeURIComponent(PASSWORD)}`],
  ["in base64", Buffer.from(PASSWORD).toString("base64")],
  ["a key in base64", Buffer.from(KEY).toString("base64")],
  ["a line of a key without its ends", `key: ${line}`],
  ["a join token", `docker swarm join --token ${OUTPUTS.workerToken} 10.0.0.1:2377`],
])("a secret is taken out: %s", (_, text) => {
  const shown = redact(text);
  expect(shown).toContain(REDACTED);
  for (const secret of [PASSWORD, line, OUTPUTS.workerToken, "horse", "staple"])
    expect(shown).not.toContain(secret);
});

test.each([
  ["another swarm's join token", "SWMTKN-1-1zr7xq-0a9b8c and more", `${REDACTED} and more`],
  ["an unlock key", "SWMKEY-1-abc/def+0 more", `${REDACTED} more`],
  [
    "a key in PEM",
    "a\n-----BEGIN EC PRIVATE KEY-----\nMHc\n-----END EC PRIVATE KEY-----\nb",
    `a\n${REDACTED}\nb`,
  ],
  ["a key in PEM whose end was cut off", "a\n-----BEGIN PRIVATE KEY-----\nMHc\nMHd", `a\n${REDACTED}`],
  ["an API token", "token dop_v1_0123456789abcdef.", `token ${REDACTED}.`],
  ["a request's header", "Authorization: Bearer abc.def-123", `Authorization: Bearer ${REDACTED}`],
  ["a URL's password", "postgres://shop:hunter2@db:5432/x", `postgres://shop:${REDACTED}@db:5432/x`],
  ["a variable", "POSTGRES_PASSWORD=hunter22 docker run", `POSTGRES_PASSWORD=${REDACTED} docker run`],
  ["a quoted variable", '"apiKey": "hunter22"', `"apiKey": "${REDACTED}"`],
])("an unknown secret is taken out by its shape: %s", (_, text, shown) => {
  expect(redact(text)).toBe(shown);
});

test("text that is not a secret stays", () => {
  const text = "web-1 ready 28.5.2 203.0.113.61 ssh-ed25519 AAAA https://example.com:8080/a@b token: ok";
  expect(redact(text)).toBe(text);
  expect(redactor(["lab", ""])("the lab is up")).toBe("the lab is up");
});

test("strings and numbers are found in nested objects and lists", () => {
  expect(textsIn({ a: ["b", { c: 12 }], d: null, e: true })).toEqual(["b", "12"]);
  expect(textsIn(SECRETS)).toContain(PASSWORD);
});
