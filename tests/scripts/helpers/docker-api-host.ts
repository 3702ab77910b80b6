import { FakeHost, type Outcome } from "./fake-host";
import { listen } from "./machine";

const PEM = { CA: "the CA\n", CERTIFICATE: "the certificate\n", KEY: "the key\n" };
/** The text of docker.service without the API. */
export const UNIT = [
  "# /lib/systemd/system/docker.service",
  "[Service]",
  "ExecStart=/usr/sbin/dockerd -H fd:// $DOCKER_OPTS",
  "",
].join("\n");
export const DROP_IN = "docker.service.d/50-digitalocean-swarm-api.conf";

/** The API's port, on which the test answers. */
export let port = "";
beforeAll(async () => {
  port = String((await listen()).port);
});

/** Makes the only manager of its swarm, whose docker.service reads `unit`. */
export function manager(unit = UNIT): FakeHost {
  const host = new FakeHost().manager().node("control-node", {
    Role: "manager",
    Reachability: "reachable",
    Hostname: "this-one",
  });
  return host.install("systemctl", "systemctl").install("journalctl").write("unit", unit);
}

/** Whether the host is to serve the API, its certificates, and the unlock key. */
type Wanted = Partial<Record<keyof typeof PEM | "UNLOCK_KEY", string>> & { readonly WANTED?: "on" | "off" };

/** Runs the script as the provider does, but with the test's own port for the API. */
export function serve(
  host: FakeHost,
  { WANTED = "on", UNLOCK_KEY = "", ...pem }: Wanted = {},
  WAIT_SECONDS = 1,
): Promise<Outcome> {
  const variables =
    WANTED === "on" ? { WANTED, CHANGE: "", UNLOCK_KEY, ...PEM, ...pem } : { WANTED, CHANGE: "", UNLOCK_KEY };
  return host.run("docker-api", variables, {
    node: "manager-0",
    bounds: { WAIT_SECONDS },
    env: places(host),
  });
}
/** Returns the variables that lead the script to the fake's files. */
export const places = (host: FakeHost) => ({
  API_PORT: port,
  API_DIR: host.path("api"),
  DROP_IN: host.path(DROP_IN),
  DAEMON_JSON: host.path("daemon.json"),
});
export const restarts = (host: FakeHost) =>
  host.calls().filter(call => call === "systemctl restart docker.service").length;
export const dropIn = (host: FakeHost) => host.read(DROP_IN);
