/**
 * Leaves out stack traces that nobody sees. Pulumi's SDK takes one for each of its promises, and shows them only if
 * `PULUMI_DEBUG_PROMISE_LEAKS` is set. Looking up their lines in source maps would take most of a large cluster's time. All other
 * errors keep their traces. This changes the whole process, so only this package's own program and its plugin import it.
 */

/** Index of the frame that creates a resource, after those of the SDK and of the constructors. */
const CREATOR = 5;
const { prepareStackTrace: mapped } = Error as {
  readonly prepareStackTrace?: (error: Error, frames: NodeJS.CallSite[]) => unknown;
};
if (mapped && !process.env.PULUMI_DEBUG_PROMISE_LEAKS) {
  Error.prepareStackTrace = (error, frames) =>
    frames[0]?.getFunctionName() === "debuggablePromise" ? "" : mapped(error, toKeep(frames));
}

/** Cuts the trace of this package's resources after the line that creates them. Pulumi would keep all of it in the state. */
function toKeep(frames: NodeJS.CallSite[]): NodeJS.CallSite[] {
  const isOurs =
    frames[0]?.getFunctionName() === "callsites" && frames[CREATOR]?.getFileName()?.startsWith(__dirname);
  return isOurs ? frames.slice(0, CREATOR + 1) : frames;
}
