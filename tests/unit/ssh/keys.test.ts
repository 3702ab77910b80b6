import type * as pulumi from "@pulumi/pulumi";
import { output } from "@pulumi/pulumi";

import { accountKeyErrors, keyErrors } from "../../../components/ssh/keys";
import { asText, CLUSTER, faultsOf, makeCluster, ONE_NODE } from "../helpers/cluster";
import { UNUSABLE, USABLE } from "../helpers/key-forms";
import { ECDSA, ED25519, OTHER } from "../helpers/key-pairs";

const { publicKey, privateKey, fingerprint } = ED25519;

describe("private keys", () => {
  test.each(Object.entries(USABLE))("%s is accepted", (_, key) => {
    expect(keyErrors({ privateKey: key })).toEqual([]);
  });

  test.each(Object.entries(UNUSABLE))(
    "%s is one validation error, which quotes no line of the key",
    (_, [key, reason]) => {
      const faults = keyErrors({ publicKey, privateKey: key });
      expect(faults).toEqual([{ path: "ssh.privateKey", reason: expect.stringMatching(reason) as string }]);
      for (const line of key.split("\n"))
        if (line.trim().length > 4) expect(faults[0]?.reason).not.toContain(line.trim());
    },
  );
});

describe("public keys", () => {
  test.each([publicKey, publicKey.trim(), publicKey.replace(" me@laptop", "")])("%j is accepted", key => {
    expect(keyErrors({ publicKey: key, privateKey })).toEqual([]);
  });

  test.each<[string, string, RegExp]>([
    ["of another pair", OTHER.publicKey, /^is not the public key of `privateKey`: the two are not a pair/],
    ["of another type", ECDSA.publicKey, /^is not the public key of `privateKey`/],
    ["that is the private one", privateKey, /^is a private key, but a public key is required/],
    ["that is a path", "~/.ssh/id_ed25519.pub", /^is not a public key in OpenSSH format/],
    ["that is damaged", publicKey.slice(0, 40), /^cannot be read: expected one line such as/],
    ["with options of authorized_keys", `no-pty ${publicKey}`, /^is not a public key in OpenSSH format/],
    ["of two lines", `${publicKey}${OTHER.publicKey}`, /^is not a public key in OpenSSH format/],
    [
      "in PEM",
      "-----BEGIN PUBLIC KEY-----\nMCow\n-----END PUBLIC KEY-----",
      /^is not a public key in OpenSSH format/,
    ],
  ])("one %s is an error", (_, key, reason) => {
    expect(keyErrors({ publicKey: key, privateKey })).toEqual([
      { path: "ssh.publicKey", reason: expect.stringMatching(reason) as string },
    ]);
  });
});

describe("an existing key", () => {
  test.each([512190, "512190", fingerprint, fingerprint.toUpperCase()])("%j is accepted", existingKey => {
    expect(keyErrors({ existingKey, privateKey })).toEqual([]);
  });

  test.each<[string | number, RegExp]>([
    ["laptop", /^is neither the id of a key of the account, such as 512190, nor its fingerprint/],
    ["SHA256:abc", /^is neither the id/],
    [-1, /^is neither the id/],
    [OTHER.fingerprint, /^does not match `privateKey`: the two are not a pair/],
  ])("%j is an error", (existingKey, reason) => {
    expect(keyErrors({ existingKey, privateKey })).toEqual([
      { path: "ssh.existingKey", reason: expect.stringMatching(reason) as string },
    ]);
  });
});

test("errors in keys that are plain values are reported together with all other errors", () => {
  const args = { ...CLUSTER, ssh: { publicKey, privateKey: "~/.ssh/id" }, tags: ["not a tag"] };
  expect(faultsOf("demo", args).map(({ path }) => path)).toEqual(["ssh.privateKey", "tags[0]"]);
});

describe("a key of the account", () => {
  const found = { id: 512190, name: "laptop", publicKey, fingerprint };

  test.each<[pulumi.Input<string>, object]>([
    [asText(512190), { key: "id", values: ["512190"] }],
    [output("512190"), { key: "id", values: ["512190"] }],
    [fingerprint.toUpperCase(), { key: "fingerprint", values: [fingerprint] }],
  ])("is looked up, and no other is made", async (existingKey, filter) => {
    const getSshKeys = jest.fn(() => ({ sshKeys: [found] }));
    const args = { ...ONE_NODE, ssh: { existingKey, privateKey } };
    const world = await makeCluster(args, { answers: { getSshKeys } });
    expect(getSshKeys.mock.calls).toEqual([[{ filters: [filter] }]]);
    expect(world.list().filter(name => name.endsWith("demo-ssh"))).toEqual([]);
    expect(world.get("demo-manager-0").inputs.sshKeys).toEqual([fingerprint]);
    expect(world.get("demo-manager-0").secrets).toEqual(["userData"]);
    expect(world.get("demo-bootstrap").inputs.connection).toMatchObject({ privateKey });
    expect(world.get("demo-bootstrap").secrets).toContain("connection");
  });

  test("is an error if it does not exist, or does not match `privateKey`", () => {
    const keys = { existingKey: 512190, privateKey };
    const reasons = (publicKey?: string) => accountKeyErrors(keys, publicKey).map(({ reason }) => reason);
    expect(reasons(publicKey)).toEqual([]);
    expect(reasons()).toEqual([
      "512190 is not a key of the account: `doctl compute ssh-key list` lists the account's keys",
    ]);
    expect(reasons(OTHER.publicKey)).toEqual(["does not match `privateKey`: the two are not a pair"]);
  });
});
