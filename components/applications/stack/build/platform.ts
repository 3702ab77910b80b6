/** `FROM --platform` takes precedence over the build's platform, but BuildKit labels the image with the build's. */
import type { Build } from "../compose/translate/builds";
import { BUILDER_ARCHITECTURE, imageOf } from "./dockerfile";

/** Returns a warning if the programs of a service's image may not fit the platform that it is built for. */
export function platformWarnings(service: string, build: Build): string[] {
  return build.platforms
    .flatMap(wanted => {
      const { base, platform } = imageOf({ ...build, platforms: [wanted] });
      const architecture = architectureOf(platform);
      if (base === "scratch" || !architecture || architecture === architectureOf(wanted)) return [];

      const effect =
        architecture === BUILDER_ARCHITECTURE
          ? `the architecture of the machine that runs the build, such as arm64 on Apple silicon. Unless that architecture matches ${wanted},`
          : `the architecture ${architecture}. On ${wanted},`;
      return `services.${service}.build: \`FROM --platform\` gives the final stage ${effect} the service's tasks fail with "exec format error". Remove \`--platform\` from \`FROM ${base}\` in the Dockerfile`;
    })
    .slice(0, 1);
}

/**
 * Returns the normalized architecture of a platform, such as `arm64` for `linux/aarch64`:
 * https://github.com/containerd/platforms#platform-specifiers
 */
function architectureOf(platform: string): string | undefined {
  return platform
    .toLowerCase()
    .replace(/x86[_-]64/, "amd64")
    .replace("aarch64", "arm64")
    .split("/")
    .find(part => part && part !== "linux");
}
