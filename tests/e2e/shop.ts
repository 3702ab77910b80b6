import { POSTGRES } from "./ledger";

/** The command that prints the page, inside the container. */
export const GET = `python3 -c "import urllib.request as u; print(u.urlopen('http://127.0.0.1:8000').read().decode())"`;

/** Returns the compose file of the application in tests/e2e/images/shop. */
export function shop(VERSION: string, SCHEMA: number, broken = ""): { services: Record<string, object> } {
  const part = (name: string, environment: object) => ({
    image: "shop:1",
    command: name,
    environment: { SCHEMA, ...environment, ...(broken === name ? { BROKEN: 1 } : {}) },
    secrets: ["password"],
  });
  const file = {
    services: {
      postgres: {
        ...POSTGRES,
        healthcheck: { test: "pg_isready --host 127.0.0.1", interval: "2s", retries: 60 },
        deploy: { endpoint_mode: "dnsrr" },
      },
      migrate: { ...part("migrate", {}), depends_on: { postgres: { condition: "service_healthy" } } },
      web: {
        ...part("web", { VERSION }),
        ports: ["80:8000"],
        healthcheck: { test: GET, interval: "2s", retries: 60 },
        depends_on: { migrate: { condition: "service_completed_successfully" } },
      },
    },
    volumes: { rows: null },
    secrets: { password: { environment: "PASSWORD" } },
  };
  return file;
}
