import { read } from "./folder";

const file = (job: string, web = "") => ({
  "compose.yaml": `services: { web: { image: i, ${web} } }\njobs: { dump: { image: i, ${job} } }`,
});
const at = (schedule: string) => `triggers: { schedule: [${schedule}] }`;

test("a job becomes a service that never restarts, with overrides and short forms as for services", () => {
  const { errors, file: result } = read({
    ...file(`environment: [A=1], volumes: ["/srv:/srv"], ${at('"0 1 * * *"')}`),
    "compose.prod.yaml": `jobs: { dump: { ${at('{ cron: " 0  3 * * 1-5", timezone: europe/berlin }')} } }`,
  });
  expect(errors).toEqual([]);
  expect(result.services.dump).toMatchObject({
    environment: { A: "1" },
    volumes: [{ type: "bind", source: "/srv" }],
    deploy: {
      restart_policy: { condition: "none" },
      labels: { "digitalocean-swarm.job": '{"cron":"0 3 * * 1-5","timezone":"Europe/Berlin"}' },
    },
  });
});

test.each([
  ["", /jobs.dump.triggers.*needs a `schedule`/],
  [at('"@daily"'), /schedule\[0\].cron.*five fields/],
  [at('"0 24 * * *"'), /its hour/],
  [at('"*/0 * * * *"'), /its minute/],
  [at('"0 0 * * MON"'), /its day of the week/],
  [at('"0 0 30 2 *"'), /never due/],
  [at('{ cron: "0 0 * * *", timezone: Berlin }'), /schedule\[0\].timezone/],
  [at('{ cron: "0 0 * * *", timezone: "+01:00" }'), /is not a time zone/],
  [at('"0 0 * * *", "0 1 * * *"'), /only one entry/],
  ["restart: always, triggers: { manual: true }", /jobs.dump.restart.*only for services/],
  ["comand: x, triggers: { manual: true }", /compose.yaml: jobs.dump.comand.*did you mean command/],
])("the job %j is refused", (job, reason) => expect(JSON.stringify(read(file(job)).errors)).toMatch(reason));

test("no service may depend on a job", () => {
  expect(JSON.stringify(read(file("triggers: { manual: true }", "depends_on: [dump]")).errors)).toContain(
    "names the job dump",
  );
});
