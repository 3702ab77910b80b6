/** Finds the services that run background jobs, and gives those jobs time to finish during a release. */
import * as path from "node:path";

import type { Draft } from "../draft/draft";
import type { Change, Suggestion } from "../draft/suggestion";
import { namesHost, type ServiceView, type View } from "../draft/view";
import { BESIDE_WORKER, IDLE_COMMAND, QUEUE_WORKER } from "../guesses";
import { readWithoutComments, sourceFilesMatching } from "../local-files";
import { isApplication } from "../site/fronts";
import { startLineOf, startScriptOf } from "./commands";
import { type Command, passesSignal, startsProgram, withExec, withOption } from "./worker-commands";
import { type Timeout, WORKER_PROGRAMS, type WorkerProgram } from "./worker-programs";

const GRACE_SECONDS = 300;
/** After its own timeout, a worker needs time to return its unfinished jobs to the queue. */
const MARGIN_SECONDS = 10;

const SECONDS_BY_UNIT: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1 };

/** One of the edits that a worker's suggestion combines. */
interface Setting {
  readonly key: string;
  readonly value: unknown;
  /** Completes "Set ...". */
  readonly text: string;
}

/** Suggests a grace period for each background service, and whatever else its program needs to use that period. */
export function* gracePeriods({ view }: Draft): Generator<Suggestion> {
  for (const service of view.services.filter(other => isBackgroundService(other, view))) {
    const program = programIn(startLineOf(service)) ?? programIn(startScriptOf(service));
    if (program && lacksExtension(service, program)) {
      yield {
        where: service.name,
        what: `its image lacks the PHP extension ${program.phpExtension}, so ${program.name} cannot finish its job when a release stops it`,
        fix: `Add \`RUN docker-php-ext-install ${program.phpExtension}\` to the Dockerfile. Then set \`stop_signal: SIGTERM\` and \`stop_grace_period: 5m\``,
      };
      continue;
    }

    const ownSeconds = program?.timeout && ownTimeoutOf(service, program.timeout);
    const declared = service.declared.stop_grace_period;
    const graceSeconds = graceSecondsFor(declared, ownSeconds);

    const settings = [...signalSettingsOf(service, program)];
    if (declared === undefined || secondsIn(declared) !== graceSeconds) {
      const value = graceSeconds % 60 === 0 ? `${graceSeconds / 60}m` : `${graceSeconds}s`;
      settings.unshift({ key: "stop_grace_period", value, text: `\`stop_grace_period: ${value}\`` });
    }

    const timeoutSeconds = ownSeconds === undefined ? timeoutFor(graceSeconds, program?.timeout) : undefined;
    const { setting, warnings } = editCommand(service, program, timeoutSeconds);
    if (setting) settings.push(setting);

    if (settings.length > 0)
      yield {
        where: service.name,
        what: "runs in the background, and a release would interrupt its jobs",
        fix: `Set ${settings.map(({ text }) => text).join(", and ")}`,
        changes: settings.map(({ key, value }): Change => ({
          kind: "set",
          keys: [...service.keys, key],
          value,
        })),
      };
    yield* warnings;
  }
}

const programIn = (text: string): WorkerProgram | undefined =>
  WORKER_PROGRAMS.find(({ start }) => startsProgram(text, start));

/** Returns whether a service has an official PHP image, which lacks the extension, and no step installs that extension. */
function lacksExtension({ stage, declared, build }: ServiceView, { phpExtension }: WorkerProgram): boolean {
  const base = stage?.base ?? declared.image ?? "";
  if (!phpExtension || !/^((docker\.io\/)?library\/|docker\.io\/)?php([:@]|$)/.test(base)) return false;

  const steps = JSON.stringify([stage?.runs.map(({ words }) => words), stage?.args, stage?.environment]);
  // A script, or a list in a variable, may name the extension elsewhere.
  const isInScript =
    build && /\.sh\b|\$/.test(steps) && sourceFilesMatching(build.context, phpExtension).length > 0;
  return !steps.includes(phpExtension) && !isInScript;
}

/** Returns a service's command with its scripts, and its variables as `NAME=value`. */
const settingsTextOf = (service: ServiceView): string =>
  [startScriptOf(service), ...Object.entries(service.environment).map(entry => entry.join("="))].join("\n");

export const hasPorts = ({ written }: ServiceView): boolean =>
  Boolean(written.ports ?? written.expose ?? written["x-ports"]);

/** Returns whether a service keeps running, and works on something other than requests. */
export function isBackgroundService(service: ServiceView, { services, compose }: View): boolean {
  const { name, keys, declared, build } = service;
  const line = startLineOf(service);
  if (keys[0] === "jobs" || compose.release[name]?.lifecycle === "one-off") return false;
  if (!isApplication(service) || IDLE_COMMAND.test(line)) return false;
  // A worker may have a port for its metrics.
  if (programIn(line)) return true;

  const isCalled = services.some(
    other => other !== service && Object.values(other.environment).some(value => isUrlOf(value, service)),
  );
  if (hasPorts(service) || isCalled || BESIDE_WORKER.test(`${name} ${line}`)) return false;
  if (QUEUE_WORKER.test(`${name} ${line.replaceAll(/ -\S+/g, "")}`)) return true;

  // Otherwise only a second program in the site's image counts.
  const isSecondProgram =
    build &&
    declared.command &&
    services.some(other => hasPorts(other) && JSON.stringify(other.build) === JSON.stringify(build));
  const isNeeded = services.some(other => name in (other.declared.depends_on ?? {}));
  return Boolean(isSecondProgram) && !isNeeded && /^(always|unless-stopped)$/.test(declared.restart ?? "");
}

const isUrlOf = (value: string, service: ServiceView): boolean =>
  value.includes(":") && namesHost(value.replace(/(?<=\w)\/.*/, ""), service);

/** Returns the whole seconds of a Compose duration, such as `1m30s`. */
const secondsIn = (duration: string): number =>
  Math.floor(
    [...duration.matchAll(/([\d.]+)([a-zµ]+)/g)].reduce(
      (sum, [, number, unit = ""]) => sum + Number(number) * (SECONDS_BY_UNIT[unit] ?? 0),
      0,
    ),
  );

/** Returns the timeout that the user has given the worker, in seconds. It is `NaN` if it is not a plain number. */
function ownTimeoutOf(
  service: ServiceView,
  { given, configured, namedFile, unitsPerSecond = 1 }: Timeout,
): number | undefined {
  const { build } = service;
  const files = namedFile?.exec(startScriptOf(service))?.slice(1) ?? configured?.files ?? [];
  const inFiles = (build ? files : []).map(file =>
    configured?.pattern.exec(readWithoutComments(path.join(build?.context ?? "", file))),
  );
  const text = [given?.exec(settingsTextOf(service)), ...inFiles].find(Boolean)?.[1];
  if (text === undefined) return undefined;

  // Rails' settings have units, as in `2.minutes`.
  const [, number, unit = "s"] = /^(\d+)(?:\.0|\.([hms])[a-z]+)?\s*$/.exec(text) ?? [];
  return Math.ceil((Number(number) * (SECONDS_BY_UNIT[unit] ?? 1)) / unitsPerSecond);
}

/** Returns the grace period that a service should have. A declared period stays if it outlasts the worker's timeout. */
function graceSecondsFor(declared?: string, ownSeconds = NaN): number {
  const declaredSeconds = declared === undefined ? undefined : secondsIn(declared);
  if (!(ownSeconds > 0)) return declaredSeconds ?? GRACE_SECONDS;
  if (declaredSeconds !== undefined && declaredSeconds > ownSeconds) return declaredSeconds;
  return Math.max(ownSeconds + MARGIN_SECONDS, declaredSeconds ?? GRACE_SECONDS);
}

/** Returns the timeout that matches a grace period, unless the worker's default does. */
function timeoutFor(graceSeconds: number, timeout?: Timeout): number | undefined {
  const seconds = Math.max(graceSeconds - MARGIN_SECONDS, Math.floor(graceSeconds / 2));
  const byDefault = timeout?.defaultSeconds;
  if (byDefault === undefined || seconds === 0) return undefined;
  return byDefault >= seconds && byDefault < graceSeconds ? undefined : seconds;
}

/** Yields the settings with which the program gets the signal that it expects. */
function* signalSettingsOf(service: ServiceView, program?: WorkerProgram): Generator<Setting> {
  const { declared, stage, written } = service;
  // These images have the stop signal of their web server.
  const inheritsSignal = /php.*(fpm|apache)/.test(stage?.base ?? declared.image ?? "");
  const hasOwnSignal = program?.ownSignal?.test(settingsTextOf(service));
  const signal = (hasOwnSignal ? undefined : program?.signal) ?? (inheritsSignal ? "SIGTERM" : undefined);
  if (signal && !declared.stop_signal)
    yield { key: "stop_signal", value: signal, text: `\`stop_signal: ${signal}\`` };

  // As process 1, a program without a handler ignores the signal, and each release would wait out the grace period.
  const hasOwnInit = /^\S*\b(init|tini)\b/.test(startLineOf(service));
  if (!program && stage && !hasOwnInit && !("init" in written) && !declared.stop_grace_period)
    yield {
      key: "init",
      value: true,
      text: "`init: true`, so that a program without a handler for SIGTERM stops at once",
    };
}

/** Returns the key that starts the worker, and its value with `${NAME}` as written. */
function commandOf(
  { templates, stage }: ServiceView,
  program?: WorkerProgram,
): [string, Command] | undefined {
  const written = ["command", "entrypoint"].flatMap((key): [string, Command][] =>
    templates[key] ? [[key, templates[key] as Command]] : [],
  );
  // A Dockerfile's command is known only without its quotes.
  const ofImage = written.length === 0 && /^[\w./:=, -]+$/.test(stage?.command ?? "") && stage?.command;
  const isPlain = ofImage && !/sh -|^(exec |\w+=)/.test(ofImage);
  const candidates: [string, Command][] = isPlain ? [["command", ofImage]] : written;
  return candidates.find(([, command]) => !program || startsProgram(command, program.start));
}

/** Returns the command that passes on the signal and has the timeout, and warnings for what the user must edit. */
function editCommand(
  service: ServiceView,
  program?: WorkerProgram,
  seconds?: number,
): { setting?: Setting; warnings: Suggestion[] } {
  const where = service.name;
  const warnings: Suggestion[] = [];
  const texts: string[] = [];
  const [key = "", written] = commandOf(service, program) ?? [];

  let command = written && withExec(written, program?.start);
  const line = startLineOf(service);
  const isInScript = program && /\.sh\b/.test(line) && !startsProgram(line, program.start);
  if (program && (isInScript ? !passesSignal(startScriptOf(service), program.start) : written && !command))
    warnings.push({
      where,
      what: `its shell does not pass the stop signal on to ${program.name}`,
      fix: "Start the worker last, and with `exec`",
    });
  command ??= written;
  if (JSON.stringify(command) !== JSON.stringify(written))
    texts.push("`exec`, so that the worker gets the stop signal");

  if (program?.timeout && seconds) {
    const { option = "", advice, unitsPerSecond = 1, defaultSeconds } = program.timeout;
    const words = [option, String(seconds * unitsPerSecond)];
    const withTimeout = command && option && withOption(command, program.start, words);
    if (withTimeout) {
      command = withTimeout;
      texts.unshift(`\`${words.join(" ")}\``);
    } else
      warnings.push({
        where,
        what: `${program.name} waits ${defaultSeconds} seconds for its jobs, whatever the grace period is`,
        fix: advice?.(seconds) ?? `Add \`${words.join(" ")}\` where your script starts ${program.name}`,
      });
  }

  const text = `\`${key}\` with ${texts.join(" and ")}`;
  return { setting: texts.length > 0 ? { key, value: command, text } : undefined, warnings };
}
