/** The application that a released commit deploys for the samples. It uses every feature that leaves a field in a record. */
import { stringify } from "yaml";

import type { Contents } from "../../unit/helpers/compose/folder";

export const dockerfileFrom = (baseImage: string): string => `FROM ${baseImage}
COPY www /www
STOPSIGNAL SIGKILL
HEALTHCHECK --interval=1s --start-period=1h CMD wget -q -O /dev/null 127.0.0.1:8000
CMD ["httpd", "-f", "-p", "8000", "-h", "/www"]
`;

/** All values are made up. `DATABASE_URL` refers to a name that sorts after it. */
export const ENV_FILE = `# A comment
PASSWORD=made-up-password
DATABASE_URL=postgres://shop:\${PASSWORD}@db/shop
export GREETING="Grüße, \\"dear\\" guest # 1"
LITERAL='pa$$word \${PASSWORD}'
CERTIFICATE="first line
second line"
PIN=012
EMPTY=
`;

/** The content of a stored file that stays whole, because it is mounted. */
export const LICENCE = "made-up-licence\n";

/**
 * Returns the files of a version of the application, except its Dockerfile.
 *
 * @param hangs - Whether `web` never becomes healthy, while a further one-off never ends.
 */
export function applicationFiles(version: number, hangs = false): Contents {
  // A built service with data may be a database, so it makes a rollback partial.
  const db = { build: ".", volumes: ["rows:/data"], deploy: { endpoint_mode: "dnsrr" } };
  const migrate = { image: "lab/workload:1", command: `echo migrated to ${version}` };
  const reindex = {
    image: "lab/workload:1",
    command: "sleep 9999",
    stop_signal: "SIGKILL",
    deploy: { mode: "replicated-job" },
  };
  const start = `echo web ${version} starts; echo Grüße >&2; exec httpd -f -p 8000 -h /www`;
  const web = {
    build: ".",
    command: ["sh", "-c", hangs ? "exec sleep 9999" : start],
    working_dir: "/www",
    env_file: "app.env",
    environment: { VERSION: String(version), API_KEY: "${API_KEY}" },
    configs: ["settings"],
    secrets: ["licence"],
    ports: [{ target: 8000, published: 80, mode: "host" }],
    // The volume `static` hides a file that each version changes.
    volumes: ["static:/www/static", "notes:/notes"],
    pre_start: [{ command: `echo prepared for ${version}` }],
    depends_on: {
      db: { condition: "service_started" },
      migrate: { condition: "service_completed_successfully" },
    },
    deploy: {
      labels: {
        "digitalocean-swarm.assets": "/www/assets",
        "digitalocean-swarm.move-files": "/www/notes.db:/notes",
        // A rollback would otherwise leave `web` on its new version, because the database has the same image.
        "digitalocean-swarm.role": "application",
      },
    },
  };
  return {
    [`www/assets/app-${version}.css`]: `/* ${version} */\n`,
    "compose.yaml": stringify({
      services: { db, migrate, web, ...(hangs && { reindex }) },
      configs: { settings: { content: `version = ${version}` } },
      secrets: { licence: { file: "licence" } },
      volumes: { rows: {}, static: {}, notes: {} },
    }),
    "www/index.html": '<!doctype html><script src="/app.js"></script>\n',
    "www/app.js": 'fetch("http://localhost:3000/api");\n',
    "www/static/version.txt": `${version}\n`,
  };
}
