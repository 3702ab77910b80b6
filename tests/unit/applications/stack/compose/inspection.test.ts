/** What a program can learn about compose files without parsing messages. */
import * as path from "node:path";

import { readCompose, type Sources } from "../../../../../components/applications/stack/compose/compose";
import { uninterpolated } from "../../../../../components/applications/stack/compose/load/uninterpolated";
import { web } from "../../../helpers/compose/folder";

const sources = (...files: string[]): Sources => ({
  name: "shop",
  files,
  variables: { A: "a" },
  profiles: [],
  envFiles: [],
  builds: true,
});
const UNSET = { kind: "unset-variable", variable: "B" };
const MISSING = { kind: "missing-file", file: path.resolve("none") };

test.each([
  [web('user: "${B}"'), UNSET],
  [web('environment: ["B=${B:?}"]'), UNSET],
  [web('ports: ["${B?needed}:80"]'), UNSET],
  [`${web("secrets: [s]")}secrets: { s: { environment: B } }`, UNSET],
  [`${web("configs: [s]")}configs: { s: { environment: B } }`, UNSET],
  [`${web("build: { secrets: [s] }")}secrets: { s: { environment: B } }`, UNSET],
  ["services: {}\n", { kind: "no-service" }],
  [web('volumes: ["./none:/a:ro"]'), { kind: "local-mount", service: "web", target: "/a" }],
  [web("env_file: none"), MISSING],
  ["include: [none]\n", MISSING],
  [`${web("secrets: [s]")}secrets: { s: { file: none } }`, MISSING],
])("the error of %j has a kind", (compose, details) => {
  expect(readCompose(sources(compose)).errors).toMatchObject([details]);
});

test("`uninterpolated` keeps the references in the values that a service gets", () => {
  const base = web('user: $A, environment: [A, "B=${A:-b}"], command: $$A, healthcheck: { test: [$A] }');
  const override = `${web("build: { args: [C=$A] }")}jobs: { dump: { entrypoint: [$A] } }`;
  expect(uninterpolated(sources(base, override))).toMatchObject({
    services: {
      web: {
        user: "a",
        environment: { A: null, B: "${A:-b}" },
        command: "$$A",
        healthcheck: { test: ["$A"] },
        build: { args: { C: "$A" } },
      },
    },
    jobs: { dump: { entrypoint: ["$A"] } },
  });
});
