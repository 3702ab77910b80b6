/** The command line of `npm run e2e`. */
import { Command, InvalidArgumentError, Option } from "commander";

import type { Driver } from "../../../lab/drivers";
import { RELEASED, type Version } from "../../upgrade/released-program";
import type { SelectionOptions } from "./case-selection";
import type { Choice } from "./choose-scenarios";
import { parseShard, type Shard } from "./schedule";

export interface Options extends Omit<Choice, "release" | "files">, SelectionOptions {
  readonly release?: Version | true;
  readonly changed?: readonly string[] | true;
  readonly minutes?: number;
  readonly shard: Shard;
  readonly list?: boolean;
  readonly results?: string;
  readonly driver?: Driver["kind"];
  readonly emptyAccount?: boolean;
  readonly reuse?: boolean;
  readonly lab: string;
  readonly labs?: number;
  readonly skips: boolean;
  readonly topology?: string;
  readonly verbose?: boolean;
}

function parseCount(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError("Write a whole number from 1 up.");
  return Number(text);
}

export function readOptions(): Options {
  return new Command("e2e")
    .optionsGroup("Which scenarios:")
    .option("--grep <text...>", "only scenarios whose name has one of these texts")
    .option("--except <text...>", "no scenario whose name has one of these texts")
    .option(
      "--changed [path...]",
      "only the scenarios that cover these files, cheapest first; default: the files that differ from main",
    )
    .addOption(
      new Option(
        "--minutes <count>",
        "only what fits into this time; without --changed, the oldest passes first",
      )
        .argParser(parseCount)
        .conflicts(["keep", "reuse", "case", "from"]),
    )
    .option(
      "--core",
      "only the scenarios that are part of `npm run test:lab`; without the CLI there are no others",
    )
    .option("--gate", "only the short gate: the README's daily work on one cluster")
    .addOption(
      new Option(
        "--long-gate",
        "only the scenarios for the README's promises, the dead manager and the last upgrade",
      ).conflicts("gate"),
    )
    .addOption(
      new Option(
        "--version-run",
        "only the long gate and the scenarios that found the last version's faults; report unused commands",
      ).conflicts(["gate", "longGate"]),
    )
    .option("--random", "only the scenarios that try random samples, with a new seed or the one in SEED")
    .addOption(
      new Option(
        "--release [version]",
        "only the upgrades from this release; default: one of those that do not always run, by today's date",
      ).choices(RELEASED),
    )
    .addOption(
      new Option("--shard <k/n>", "only the k-th of n parts of about the same time")
        .argParser(parseShard)
        .default({ index: 1, count: 1 }, "1/1"),
    )
    .option("--list", "print the chosen scenarios with their times and last passes, and run nothing")
    .optionsGroup("How they run:")
    .option("--no-skips", "fail if a scenario is skipped; in CI this is the default")
    .option("--driver <kind>", "cli or rehearsal; default: the CLI where it is on PATH")
    .option("--topology <file>", "write the picture that a scenario draws of a cluster into this SVG file")
    .option("--lab <name>", "the lab to run on: two runs at once need one each", "e2e")
    .option(
      "--labs <count>",
      "how many labs to use side by side; default: 3 with --core or --long-gate, 2 with --minutes, --changed or --version-run, else 1",
      parseCount,
    )
    .addOption(
      new Option(
        "--results [file]",
        "keep the outcomes in this file, and resume its run if that has the same code and driver",
      ).preset(".e2e/results.json"),
    )
    .option("--empty-account", "begin in an account that has nothing, in place of one that others use, too")
    .option("--verbose", "show what the driver prints")
    .optionsGroup("To repeat a failure:")
    .addOption(new Option("--case <name>", "only this case of one scenario").conflicts(["from", "results"]))
    .addOption(
      new Option("--from <step>", "only the steps of the guides from this one on").conflicts("results"),
    )
    .option("--keep", "keep the labs at the end, and the cluster of a failed scenario")
    .addOption(
      new Option("--reuse", "run --case or --from on the cluster that --keep has left").implies({
        keep: true,
      }),
    )
    .parse()
    .opts<Options>();
}

/** Returns how many labs a run uses side by side. */
export function labsOf({ labs, core, longGate, minutes, changed, versionRun }: Options): number {
  if (labs) return labs;
  if (core || longGate) return 3;
  return minutes || changed || versionRun ? 2 : 1;
}
