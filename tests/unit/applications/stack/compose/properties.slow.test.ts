import * as path from "node:path";

import * as fc from "fast-check";

import { needing } from "../../../../needs";
import { sampling } from "../../../../sampling";
import { readBoth } from "../../../helpers/compose/docker-compose";
import { inFolder, read } from "../../../helpers/compose/folder";
import { STACK, VARIABLES } from "../../../helpers/compose/random-files";

const { seed, numRuns } = sampling(60);

/** The refusals of what Compose reads, each with what the files must have for its reason to be true. */
const TRUE_REASONS: readonly [RegExp, RegExp][] = [
  [/outside quotes, where Compose would cut/, /&&/],
  [/or text after the closing quote/, /"a"b|"open|'it's/],
  // Compose replaces the escape \0123 with "S" first, and then looks up the variable AS.
  [/variable A\w+ has no value|is not followed by a known variable/, /\$A([xy]|\\0123)/],
  [/is empty, which makes Swarm drop/, /entrypoint:/],
];

needing("compose")(
  "made-up stacks mean what they mean to Docker Compose, or are refused for a true reason",
  async () => {
    let compared = 0;
    const property = fc.property(STACK, files =>
      inFolder(files, folder => {
        const sources = ["compose.yaml", "override.yaml"].map(name => path.join(folder, name));
        const { read: ours, ...meanings } = readBoth(sources, VARIABLES);
        if (!meanings.theirs) return;
        const text = Object.values(files).join("\n");
        const isTrue = (reason: string) =>
          TRUE_REASONS.some(([said, cause]) => said.test(reason) && cause.test(text));
        expect(
          ours.errors.filter(fault => !/\.(yaml|env): \w/.test(fault.path) || !isTrue(fault.reason)),
        ).toEqual([]);
        if (!meanings.ours) return;
        expect(meanings.ours).toEqual(meanings.theirs);
        compared++;
      }),
    );
    await fc.assert(property, { seed, numRuns, endOnFailure: true });
    expect(compared).toBeGreaterThan(numRuns / 3);
  },
  3_600_000,
);

test("no input crashes the reader, and each refusal names a file", async () => {
  const SIGNS = [
    ...Array.from("{}[]:,&*!#$'\"\\\n\t\0-~<|"),
    "",
    "valueOf",
    "__proto__",
    "*web",
    "!reset ",
    "${",
    "null",
    "\ud800",
    "../",
  ];
  const edit = fc.tuple(fc.nat(), fc.nat(), fc.nat(8), fc.constantFrom(...SIGNS));
  const property = fc.property(STACK, fc.array(edit, { minLength: 1, maxLength: 3 }), (files, edits) => {
    const names = Object.keys(files);
    const edited = { ...files };
    for (const [which, where, length, sign] of edits) {
      const name = names[which % 2 === 0 ? 0 : which % names.length] ?? "";
      const text = edited[name] ?? "";
      const at = where % text.length;
      edited[name] = text.slice(0, at) + sign + text.slice(at + length);
    }
    const { errors, file } = read(edited, { variables: VARIABLES });
    expect(errors.filter(fault => !/^[\w./]*\.(yaml|env): /.test(fault))).toEqual([]);
    if (errors.length === 0) expect(JSON.stringify(file)).not.toContain("\\u0000");
  });
  await fc.assert(property, { ...sampling(480), endOnFailure: true });
}, 3_600_000);
