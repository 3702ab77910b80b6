import { readdirSync } from "node:fs";
import { gunzipSync } from "node:zlib";

import { generatePrivateKey } from "sshpk";
import { stringify } from "yaml";

import { KEPT_STATES, type KeptState, textOf, toKeep } from "./kept-state";

const KEY = generatePrivateKey("ed25519").toString("openssh");
const OTHER = generatePrivateKey("ecdsa").toString("pkcs8");

const kept = (deployment: object) =>
  (JSON.parse(gunzipSync(toKeep({ config: {}, state: { version: 3, deployment } })).toString()) as KeptState)
    .state.deployment as object;

test.each(readdirSync(KEPT_STATES))("%s has no secret, and no path of a machine", file => {
  expect(textOf(file)).not.toMatch(/PRIVATE KEY|SWM(TKN|KEY)-1|node_modules/);
});

test("a secret has the same stand-in everywhere, even in strings that are quoted in other strings", () => {
  const state = (key: string, other: string, token: string, unlockKey: string) => ({
    output: { plaintext: JSON.stringify(key) },
    connection: { plaintext: JSON.stringify({ host: "192.0.2.1", privateKey: key }) },
    stdin: { plaintext: JSON.stringify(`KEY='${other}'\nJOINS='{"JoinToken":"${token}"}\n'\n`) },
    unlock: `${unlockKey} ${other}`,
    userData: stringify({ ssh_keys: { private: key } }),
  });
  expect(kept(state(KEY, OTHER, "SWMTKN-1-0a1b-2c3d", "SWMKEY-1-a/b+c="))).toEqual({
    ...state("secret-1\n", "secret-2\n", "secret-3", "secret-4"),
    userData: expect.stringMatching(/^ssh_keys:\n +private: \|\n +secret-1\n$/) as string,
  });
});

test("certificates never expire, and the program's folder is not kept", () => {
  const certificate = { validityEndTime: "2027-01-01T00:00:00Z", stackTrace: [], sourcePosition: "/home/me" };
  expect(kept({ certificate })).toEqual({ certificate: { validityEndTime: "2200-01-01T00:00:00Z" } });
});
