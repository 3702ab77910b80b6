import { writeFileSync } from "node:fs";

import { parse, stringify } from "yaml";

import { ConfigFile } from "../../../commands/pulumi/config-file";
import { encrypted, fake } from "../helpers/fake-pulumi";

test.each(["utf8", "utf16le"] as const)(
  "a file in %s with a byte order mark can be changed, and keeps its secrets and its line endings",
  async encoding => {
    const config = { "shop:key": encrypted("secret"), "shop:name": "Müller" };
    const text = stringify({ config }).replaceAll("\n", "\r\n");
    writeFileSync(fake.at("Pulumi.prod.yaml"), `\ufeff${text}`, encoding);

    const file = await ConfigFile.of({ stack: "prod" });
    await file.change([{ path: "region", value: "fra1", isPlain: true }]);

    const changed = fake.read("Pulumi.prod.yaml");
    expect(parse(changed)).toEqual({ config: { ...config, "shop:region": "fra1" } });
    expect(changed).not.toMatch(/[^\r]\n/);
    expect(file.isEncrypted("shop:key")).toBe(true);
  },
);
