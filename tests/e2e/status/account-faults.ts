/** Faults in the DigitalOcean account. */
import { ask } from "../account-api";
import { type Cases, casesOf } from "./cases";

export const ACCOUNT_FAULTS: Cases = casesOf({
  "firewall-deleted": {
    inject: ({ world }) => ask(world, "DELETE", `firewalls/${world.output("firewallId")}`),
    says: [/the firewall was deleted/],
    follow: (cluster, problems) => cluster.runAdvisedPulumi(problems),
  },
});
