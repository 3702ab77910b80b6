import { read, web } from "../../../../helpers/compose/folder";

const awaiting = (condition: string) =>
  `services: { web: { image: i }, other: { image: i, depends_on: { web: { condition: ${condition} } } } }`;

test.each([
  [web("ports: ['80:80'], restart: on-failure"), "server", true],
  [web("ports: ['127.0.0.1:80:80'], restart: 'no'"), "server", true],
  [web("x-ports: ['a.example.com:80']"), "server", false],
  [web("restart: unless-stopped"), "server", false],
  [web("ports: ['80:80'], restart: 'no', deploy: { restart_policy: { condition: none } }"), "server", false],
  [awaiting("service_healthy"), "server", false],
  [awaiting("service_completed_successfully"), "one-off", false],
  [web("deploy: { mode: replicated-job }, restart: on-failure"), "one-off", false],
  [web("ports: ['80:80'], deploy: { labels: [digitalocean-swarm.lifecycle=One-Off] }"), "one-off", false],
  [web("healthcheck: { test: check }, restart: on-failure"), undefined, true],
  [web("restart: on-failure"), undefined, false],
  [awaiting("service_started"), undefined, false],
])("%s has the lifecycle %s; a note on `restart`: %s", (text, lifecycle, hasNote) => {
  const { release, notes, errors } = read({ "compose.yaml": text });
  expect([errors, release.web?.lifecycle]).toEqual([[], lifecycle]);
  expect(notes.join().includes("services.web.restart: does not apply to a server")).toBe(hasNote);
});

test("another word in the lifecycle label is refused", () => {
  const { errors } = read({
    "compose.yaml": web("deploy: { labels: { digitalocean-swarm.lifecycle: job } }"),
  });
  expect(errors).toEqual([expect.stringMatching(/lifecycle: must be `server` or `one-off`/)]);
});
