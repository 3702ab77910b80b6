/**
 * Speeds up large clusters by skipping unused stack traces. Pulumi's SDK captures a trace for each of its promises, but
 * shows the traces only if `PULUMI_DEBUG_PROMISE_LEAKS` is set. Resolving them through source maps would take most of
 * the run time. All other errors keep their traces. The change affects the whole process, so only `swarmFromConfig`
 * and the plugin make it.
 */
import * as path from "node:path";

const COMPONENTS_FOLDER = path.dirname(__dirname);

/**
 * The position, in a stack trace, of the call that creates a resource. The frames before that position belong to the
 * SDK and to constructors.
 */
const CREATOR_FRAME_INDEX = 5;

/** Stops formatting the stack traces that Pulumi's SDK captures for its promises, which is slow. */
export function skipUnusedTraces(): void {
  const { prepareStackTrace: formatTrace } = Error as {
    readonly prepareStackTrace?: (error: Error, frames: NodeJS.CallSite[]) => unknown;
  };
  if (!formatTrace || process.env.PULUMI_DEBUG_PROMISE_LEAKS) return;
  Error.prepareStackTrace = (error, frames) =>
    frames[0]?.getFunctionName() === "debuggablePromise" ? "" : formatTrace(error, framesToKeep(frames));
}

/**
 * For this package's resources, drops the stack frames after the one that creates the resource. Pulumi would otherwise
 * store the whole trace in the state.
 */
function framesToKeep(frames: NodeJS.CallSite[]): NodeJS.CallSite[] {
  // The SDK captures the trace of a new resource in its function `callsites`.
  const isResourceOfThisPackage =
    frames[0]?.getFunctionName() === "callsites" &&
    frames[CREATOR_FRAME_INDEX]?.getFileName()?.startsWith(COMPONENTS_FOLDER);
  return isResourceOfThisPackage ? frames.slice(0, CREATOR_FRAME_INDEX + 1) : frames;
}
