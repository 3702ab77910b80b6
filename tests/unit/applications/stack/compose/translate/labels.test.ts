/** A label or an option without effect is reported. */
import { SERVICE_LABELS } from "../../../../../../components/applications/stack/compose/translate/labels";
import { pageAt, PAGES } from "../../../../../docs/pages";
import { read, web } from "../../../../helpers/compose/folder";

function warningsOf(compose: string): string[] {
  const { errors, warnings, hazards } = read({ "compose.yaml": compose, labels: "allow-5xx=true" });
  expect(errors).toEqual([]);
  return [...warnings, ...hazards.map(({ path, reason }) => `${path}: ${reason}`)];
}

test.each([
  ["allow-5xx: true", "did you mean digitalocean-swarm.allow-5xx?"],
  ["role: database", "did you mean digitalocean-swarm.role?"],
  ["digitalocean-swarm.allow4xx: true", "did you mean digitalocean-swarm.allow-4xx?"],
  ["digitalocean-swarm.allow_5xx: true", "did you mean digitalocean-swarm.allow-5xx?"],
  ["digitalocean-swarm.rol: database", "did you mean digitalocean-swarm.role?"],
  ["DigitalOcean_Swarm.role: database", "did you mean digitalocean-swarm.role?"],
  ["digitalocean-swarm.ingress.port: 80", 'choose one of the "Labels" in docs/compose.md'],
  ["digitalocean-swarm.healthcheck: off", 'choose one of the "Labels" in docs/compose.md'],
])("the label %s is ignored", (label, advice) => {
  const key = label.replace(/:.*/, "");
  expect(warningsOf(web(`labels: { ${label} }`))).toEqual([
    `services.web.labels.${key}: is ignored; ${advice}`,
  ]);
  expect(warningsOf(web(`deploy: { labels: { ${label} } }`))).toEqual([
    `services.web.deploy.labels.${key}: is ignored; ${advice}`,
  ]);
});

test.each([
  [web("label_file: labels"), /^services.web.labels.allow-5xx: is ignored/],
  [
    `${web("")}jobs: { a: { image: i, labels: [unmount=a], triggers: { manual: true } } }`,
    /^jobs.a.labels.unmount/,
  ],
  [`${web("")}volumes: { a: { labels: [disposable=true] } }`, /mean digitalocean-swarm.disposable\?/],
  [`${web("")}volumes: { a: { labels: [digitalocean-swarm.role=database] } }`, /a service's `deploy.labels`/],
  [
    `${web("configs: [a]")}configs: { a: { content: a, driver_opts: { b: c } } }`,
    /^configs.a.driver_opts: is ignored/,
  ],
  [
    `${web("secrets: [a]")}secrets: { a: { environment: A, driver_opts: { b: c } } }`,
    /^secrets.a.driver_opts: is ignored/,
  ],
])("%s has a setting without effect", (compose, warning) => {
  expect(warningsOf(compose)).toEqual([expect.stringMatching(warning)]);
});

test.each([
  web(
    "labels: { role: frontend, backup: daily, lifecycle: production, com.example.role: database, constructor: a }",
  ),
  web("labels: { role: database }, deploy: { labels: { digitalocean-swarm.role: database } }"),
  web("x-ports: [example.org:80/https], labels: { digitalocean-swarm.allow-5xx: true }"),
  `${web("")}jobs: { a: { image: i, triggers: { manual: true } } }`,
  `${web("")}volumes: { a: { labels: [digitalocean-swarm.backup=live] } }`,
  `${web("secrets: [a]")}secrets: { a: { driver: vault, driver_opts: { b: c } } }`,
])("%s gives no warning", compose => {
  expect(warningsOf(compose)).toEqual([]);
});

test("a label without the prefix is no hazard, because it may be meant for another tool", () => {
  const labels = "labels: { role: database, digitalocean-swarm.rol: database }";
  expect(read({ "compose.yaml": web(labels) }).hazards).toMatchObject([
    { subject: "digitalocean-swarm.rol" },
  ]);
});

test("the manual lists exactly the labels that give no warning", () => {
  const listed = pageAt("docs/compose.md").match(/(?<=^\| \[`digitalocean-swarm\.)[\w-]+/gm);
  expect(listed).toEqual(SERVICE_LABELS.toSorted());
});

test("the manual prints each label with its prefix", () => {
  // These words are also names of commands and of arguments.
  const common = "backup|role|lifecycle";
  const distinct = SERVICE_LABELS.filter(name => !common.includes(name)).join("|");
  const shortName = new RegExp(`\`(${distinct})[\`:]|\`(${common})\` label|label \`(${common})[\`:]`, "g");

  const manual = [...PAGES].filter(([page]) => page !== "CHANGELOG.md");
  expect(
    manual.flatMap(([page, text]) => text.match(shortName)?.map(name => `${page}: ${name}`) ?? []),
  ).toEqual([]);
});
