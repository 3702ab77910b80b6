/** Faults on the nodes and between the nodes. */
import { must } from "../faults/fault";
import { type Cases, casesOf } from "./cases";

export const HOST_FAULTS: Cases = casesOf({
  "engine-stopped": {
    async inject({ world }) {
      await must(world, world.node("worker-1"), "systemctl stop docker.socket docker.service");
    },
    says: [/worker-1 has a Docker engine that does not respond/, /Run `systemctl restart docker`/],
    follow: ({ world }) => must(world, world.node("worker-1"), "systemctl restart docker"),
  },
});
