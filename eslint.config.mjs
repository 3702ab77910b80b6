import * as path from "node:path";

import eslint from "@eslint/js";
import prettier from "eslint-config-prettier";
import importSort from "eslint-plugin-simple-import-sort";
import tseslint from "typescript-eslint";

/**
 * The folders of `components/`, and the file `swarm-cluster.ts`. Each folder may import the entries before it, and nothing
 * else of the repository. The exception is the part of `surroundings/` that only asks Pulumi's SDK.
 */
const LAYERS = [
  "common",
  "last-state",
  "account",
  "network",
  "testing",
  "ssh",
  "surroundings",
  "nodes",
  "swarm",
  "guards",
  "cluster",
  "swarm-cluster",
  "applications/stack",
  "applications/ingress",
  "program",
];
/** Returns the pattern of the path that leads from the parent of a folder to another entry. */
const fromParentOf = (folder, entry) =>
  path.posix.relative(path.posix.dirname(folder), entry).replaceAll(".", "\\.");
const layered = (folder, i) =>
  ["*.ts", "*/*.ts", "*/*/*.ts"].map((files, depth) => {
    const allowed = [...LAYERS.slice(0, i), "surroundings/engine", "surroundings/mocked"];
    const regex = String.raw`^(\.\./){${depth + 1}}(?!(${allowed.map(entry => fromParentOf(folder, entry)).join("|")})(/|$))`;
    const message = `Outside its own folder, ${folder}/ may import: ${allowed.join(", ")}.`;
    return {
      files: [`components/${folder}/${files}`],
      rules: { "no-restricted-imports": ["error", { patterns: [{ regex, message }] }] },
    };
  });

const DIALECT = [
  { selector: "PrivateIdentifier", message: "Write `private name` instead of `#name`." },
  {
    selector: 'ImportDeclaration[source.value="node:path"] > :not(ImportNamespaceSpecifier, Literal)',
    message: 'Write `import * as path from "node:path"`.',
  },
];

export default tseslint.config(
  {
    ignores: [
      "node_modules",
      ".lab",
      ".demo",
      ".smoke",
      ".e2e",
      ".rehearsal",
      ".bench",
      "coverage",
      "dist",
      "template",
      "components/plugin.js",
      "lab/drivers/quick-start.js",
      "lab/names/preload.js",
    ],
  },
  eslint.configs.recommended,
  ...tseslint.configs.strictTypeChecked,
  ...tseslint.configs.stylisticTypeChecked,
  {
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    plugins: { "simple-import-sort": importSort },
    rules: {
      "@typescript-eslint/restrict-template-expressions": [
        "error",
        { allowNumber: true, allowBoolean: true },
      ],
      "@typescript-eslint/no-confusing-void-expression": ["error", { ignoreArrowShorthand: true }],
      "@typescript-eslint/consistent-type-imports": "error",
      // One dialect in the whole repository.
      "@typescript-eslint/explicit-member-accessibility": "error",
      "@typescript-eslint/no-import-type-side-effects": "error",
      "no-duplicate-imports": "error",
      "no-restricted-syntax": ["error", ...DIALECT],
      "simple-import-sort/imports": [
        "error",
        { groups: [["^\\u0000"], ["^node:"], ["^@?\\w"], ["^\\.\\.", "^\\."]] },
      ],
    },
  },
  {
    files: ["lab/{api,engine,hosts,image,names,packages}/**/*.ts", "lab/*.ts"],
    rules: {
      "no-restricted-imports": [
        "error",
        { patterns: ["**/components/*", "**/rehearsal/*", "**/drivers/*", "**/tests/*"] },
      ],
    },
  },
  {
    files: ["components/**/*.ts", "commands/**/*.ts"],
    rules: { "no-restricted-imports": ["error", { patterns: ["**/lab/*"] }] },
  },
  {
    files: ["commands/{account,common,inspect,logs,pulumi,remote,usage,values}/**/*.ts"],
    rules: { "no-restricted-imports": ["error", { patterns: ["**/lab/*", "**/verbs/*"] }] },
  },
  {
    files: ["components/**/*.ts"],
    ignores: ["components/common/{log,runner,plugin-errors}.ts"],
    rules: {
      "no-restricted-properties": [
        "error",
        { object: "pulumi", property: "log", message: "Use common/log.ts, which adds `--stack` to advice." },
      ],
    },
  },
  {
    files: ["components/**/*.ts"],
    ignores: ["components/{surroundings,testing}/*.ts"],
    rules: {
      "no-restricted-syntax": [
        "error",
        ...DIALECT,
        {
          selector: "Identifier[name=/^(hasEngine|getEngine|mockMonitor)$/]",
          message: "Only surroundings/ knows whether the program runs in a test. Ask it what the run can do.",
        },
      ],
    },
  },
  ...LAYERS.flatMap(layered),
  {
    files: ["components/swarm-cluster.ts"],
    rules: { "no-restricted-imports": ["error", { patterns: ["../*", "./applications/*", "./program/*"] }] },
  },
  {
    files: ["lab/rehearsal/**/*.ts"],
    rules: { "no-restricted-imports": ["error", { patterns: ["**/drivers/*", "**/tests/*"] }] },
  },
  {
    files: ["lab/{bench,demo}/**/*.ts", "tests/e2e/**/*.ts"],
    rules: { "no-restricted-imports": ["error", { patterns: ["**/rehearsal/*"] }] },
  },
  // An example's own tsconfig.json is its user's, who has the package installed; `tsc` checks it with the rest.
  { files: ["**/*.{mjs,cjs}", "examples/**/*.ts"], extends: [tseslint.configs.disableTypeChecked] },
  {
    files: ["**/*.cjs"],
    languageOptions: { sourceType: "commonjs", globals: { __dirname: "readonly" } },
    rules: { "@typescript-eslint/no-require-imports": "off" },
  },
  prettier,
);
