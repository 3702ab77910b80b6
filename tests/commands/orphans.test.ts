import type { Api } from "../../commands/common/api";
import { parseAndAnnounceState } from "../../commands/pulumi/state";
import { findOrphans, orphansText } from "../../commands/verbs/orphans";

const STATE = JSON.stringify({
  deployment: {
    resources: [
      { type: "pulumi:pulumi:Stack" },
      {
        type: "digitalocean:index/tag:Tag",
        urn: "urn:pulumi:dev::p::digitalocean-swarm:index:SwarmCluster$digitalocean-swarm:index:Network$digitalocean:index/tag:Tag::swarm",
        outputs: { name: "swarm-1" },
      },
      // A tag of the user's program, which other people's droplets have, too.
      {
        type: "digitalocean:index/tag:Tag",
        urn: "urn:pulumi:dev::p::digitalocean:index/tag:Tag::everybody",
        outputs: { name: "everybody" },
      },
      { type: "digitalocean:index/droplet:Droplet", id: "11" },
      { type: "digitalocean:index/droplet:Droplet", id: "12", delete: true },
    ],
  },
});

const api = {
  endpoint: "https://api.example",
  list: (path: string) =>
    Promise.resolve(
      (path === "droplets?tag_name=swarm-1" ? [11, 12, 13] : [14]).map(id => ({ id, name: `droplet-${id}` })),
    ),
} as unknown as Api;

test("a droplet with the cluster's tag is an orphan if it is not in the state, but not if its deletion is pending", async () => {
  const found = await findOrphans(api, parseAndAnnounceState(STATE));
  expect(found).toEqual([{ id: 13, name: "droplet-13", tag: "swarm-1" }]);
  expect(orphansText(found, api)).toMatch(
    /^droplet-13 \(13\) .*\n {2}curl -X DELETE .*\/v2\/droplets\/13\nDo not remove a droplet .*\nA droplet that a running `pulumi up` is creating/,
  );
});

test("a stack without a cluster is an error", async () => {
  await expect(findOrphans(api, parseAndAnnounceState('{"version":3,"deployment":{}}'))).rejects.toThrow(
    "has no cluster",
  );
});
