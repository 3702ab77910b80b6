// Some packages are ES modules only. Jest loads those only under `node --experimental-vm-modules`, which `test:unit` passes.
// It also passes `--no-turbofan`, because each test file would optimise the same modules again.
import process from "node:process";

// These tests run the nodes' scripts and the lab, so they need Linux.
const LINUX = "{tests/scripts,lab/tests}";
// The files of `npm test`, `npm run test:scripts` and `npm run test:slow`. `npm run test:properties` chooses from all.
const SUITES = {
  unit: ["<rootDir>/tests/**/*.test.ts", `!**/${LINUX}/**`, "!**/*.slow.test.ts"],
  scripts: [`<rootDir>/${LINUX}/**/*.test.ts`, "!**/*.slow.test.ts"],
  slow: ["<rootDir>/tests/**/*.slow.test.ts"],
  all: ["<rootDir>/tests/**/*.test.ts"],
};

/** @type {import("jest").Config} */
export default {
  rootDir: "..",
  testEnvironment: "<rootDir>/tests/environment.mjs",
  // Jest itself would leave one core idle.
  maxWorkers: "100%",
  testSequencer: "<rootDir>/tests/sequencer.mjs",
  // A worker would grow to a gigabyte, which makes it slow to start programs, and to exit.
  workerIdleMemoryLimit: "400MB",
  // On a busy machine, a worker needs more than Jest's half second to free its memory, and Jest would report a leak.
  workerGracefulExitTimeout: 5000,
  // For what hangs: how long a test takes is the machine's business.
  testTimeout: process.env.PROPERTY_EXAMPLES ? 3_600_000 : 120_000,
  // Each look at a global name of Jest's sandbox is slow, and Pulumi's SDK uses these all the time.
  sandboxInjectedGlobals: [
    "Array",
    "Object",
    "Promise",
    "Set",
    "Math",
    "Error",
    "Proxy",
    "Uint8Array",
    "global",
  ],
  moduleNameMapper: {
    // tsconfig.json has the same paths.
    "^digitalocean-swarm$": "<rootDir>/components/index.ts",
    "^digitalocean-swarm/testing$": "<rootDir>/components/testing/index.ts",
    "^\\./(automation|v8Hooks|closure/serializeClosure|closure/codePaths)$": "<rootDir>/tests/left-out.ts",
  },
  testMatch: SUITES[process.env.SUITE ?? "unit"],
  reporters: ["default", "<rootDir>/tests/skips.mjs"],
  // Scenarios and benchmarks have copies of the program there.
  modulePathIgnorePatterns: ["<rootDir>/.e2e/", "<rootDir>/.bench/"],
  transform: { "\\.ts$": "<rootDir>/tests/transform.mjs" },
};
