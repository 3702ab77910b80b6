import type { Build } from "../../../components/applications/stack/compose/translate/builds";

/** Returns a build of an inline Dockerfile. */
export const buildOf = (context: string, text: string, more: Partial<Build> = {}): Build => ({
  context,
  dockerfile: { text },
  args: {},
  labels: {},
  platforms: ["linux/amd64"],
  secrets: {},
  options: [],
  ...more,
});
