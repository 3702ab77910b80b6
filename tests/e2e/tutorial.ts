/** The tutorial's project: the README's example with backups and alerts. */
import * as path from "node:path";

import { parse, stringify } from "yaml";

import { type Choices, type Example, withFirstExample } from "./first-example";
import { type Ping, withHeartbeat } from "./heartbeat";
import { PASSPHRASE, type Reader } from "./reader";
import { Storage } from "./storage";
import type { Answers } from "./terminal";
import type { World } from "./world";

export const REPOSITORY = `git+file://${path.resolve(__dirname, "../..")}`;

export interface Tutorial extends Example {
  readonly storage: Storage;
  /** The ping URL. */
  readonly url: string;
  readonly pings: readonly Ping[];
}

export function withTutorial(
  world: World,
  choices: Choices,
  act: (tutorial: Tutorial) => Promise<void>,
): Promise<void> {
  return Storage.with(world, storage =>
    withHeartbeat(world, (url, pings) => {
      const { bucket, endpoint, accessKeyId, secretAccessKey } = storage.forVolumes;
      const protection: Answers = [
        [/S3 bucket.*: /, bucket],
        [/Its endpoint.*: /, endpoint],
        [/Access key ID: /, accessKeyId],
        [/Secret access key: /, secretAccessKey],
        [/New password.*: /, PASSPHRASE],
        [/Its ping URL.*: /, url],
      ];
      return withFirstExample(world, { ...choices, storage, protection }, example =>
        act({ ...example, storage, url, pings }),
      );
    }),
  );
}

/** Merges YAML into the application's compose file. */
export async function addToCompose(reader: Reader, text: string): Promise<void> {
  const isMap = (value: unknown): value is Record<string, unknown> => value?.constructor === Object;
  const merged = (old: unknown, added: unknown): unknown =>
    isMap(old) && isMap(added)
      ? {
          ...old,
          ...Object.fromEntries(Object.entries(added).map(([key, value]) => [key, merged(old[key], value)])),
        }
      : added;
  await reader.save(
    "../compose.yaml",
    stringify(merged(parse(await reader.run("cat ../compose.yaml")), parse(reader.adapted(text)))),
  );
}
