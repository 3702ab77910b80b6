/** Words the rotations of an update. The CLI uses this file too, so it must not load Pulumi's SDK. */

/** What the numbers stand for in the first trigger of the Command `read-tokens`. */
const ROTATED = ["the root CA", "the workers' join token", "the managers' join token"];

/** Returns what is rotated if that trigger changes, such as "the root CA". The text is empty if no number has risen. */
export function rotatedBetween(lastTrigger: string | undefined, trigger: string | undefined): string {
  const before = lastTrigger?.split(" ");
  const after = trigger?.split(" ");
  return ROTATED.filter((_, index) => Number(after?.[index]) > Number(before?.[index])).join(" and ");
}
