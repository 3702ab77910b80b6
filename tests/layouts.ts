/** Common layouts of an application, for the tests of rollbacks. Images whose names begin with `built/` are built by the stack. */
export type Services = Record<string, { readonly image: string; readonly [key: string]: unknown }>;

interface Layout {
  /** @param site - What gives a service its URL. */
  readonly services: (version: number, site: object) => Services;
  /** The service that could also be a database. */
  readonly unclear?: string;
}

const db = { image: "pulled/db:1", volumes: ["rows:/data"] };
const volumes = ["files:/data/files"];

export const LAYOUTS: Readonly<Record<string, Layout>> = {
  monolith: {
    services: (version, site) => ({
      web: { image: `built/app:${version}`, ...site, volumes, depends_on: ["db"] },
      worker: { image: `built/app:${version}`, volumes, depends_on: ["db"] },
      db,
    }),
  },
  sqlite: { services: (version, site) => ({ web: { image: `built/app:${version}`, ...site, volumes } }) },
  "api-on-sqlite": {
    unclear: "api",
    services: (version, site) => ({
      web: { image: `built/front:${version}`, ...site, depends_on: ["api"] },
      api: { image: `built/app:${version}`, volumes },
    }),
  },
  "api-with-uploads": {
    unclear: "api",
    services: (version, site) => ({
      web: { image: `built/front:${version}`, ...site, environment: { API: "http://api:8000" } },
      api: { image: `built/app:${version}`, volumes, environment: { DATABASE_URL: "postgres://db/shop" } },
      db,
    }),
  },
  "image-from-ci": {
    unclear: "web",
    services: (version, site) => ({
      web: { image: `pulled/app:${version}`, ...site, volumes, depends_on: ["db"] },
      worker: { image: `pulled/app:${version}`, depends_on: ["db"] },
      db,
    }),
  },
  "behind-nginx": {
    unclear: "api",
    services: (version, site) => ({
      web: { image: "pulled/nginx:1", ...site, depends_on: ["api"] },
      api: { image: `built/app:${version}`, volumes },
    }),
  },
};
