import { readSchedule } from "../../../../../../components/swarm/backup/schedule";
import { read } from "../../../../helpers/compose/folder";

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
  [at('"daily"'), /schedule\[0\].cron.*five fields/],
  [at('"@reboot"'), /is none of @hourly, @daily/],
  [at("@daily"), /put a value that begins with .*@.* in quotes/],
  [at('"0 24 * * *"'), /its hour/],
  [at('"*/0 * * * *"'), /its minute/],
  [at('"0 0 * * MON-FRY"'), /its day of the week, ..MON-FRY.*names such as MON/],
  [at('"0 0 * MON *"'), /its month/],
  [at('"0 0 30 2 *"'), /never due/],
  [at('{ cron: "0 0 * * *", timezone: Berlin }'), /schedule\[0\].timezone/],
  [at('{ cron: "0 0 * * *", timezone: "+01:00" }'), /is not a time zone/],
  [at('"0 0 * * *", "0 1 * * *"'), /only one entry/],
  ["restart: always, triggers: { manual: true }", /jobs.dump.restart.*only for services/],
  ["comand: x, triggers: { manual: true }", /compose.yaml: jobs.dump.comand.*did you mean command/],
])("the job %j is refused", (job, reason) => expect(JSON.stringify(read(file(job)).errors)).toMatch(reason));

test.each([
  ["@daily", "0 0 * * *"],
  ["@Weekly", "0 0 * * 0"],
  ["0 9 * * MON-FRI", "0 9 * * 1-5"],
  ["0 9 * jan,Dec sat-sun", "0 9 * 1,12 6-7"],
  // A numeric expression is stored as it is written, so that an upgrade changes no job.
  ["*/1 09 * * 1/2", "*/1 09 * * 1/2"],
])("the schedule %j of a job and of a backup means %j", (written, cron) => {
  const { errors, file: result } = read(file(at(`"${written}"`)));
  expect(errors).toEqual([]);
  expect(result.services.dump).toMatchObject({
    deploy: { labels: { "digitalocean-swarm.job": JSON.stringify({ cron, timezone: "UTC" }) } },
  });

  const report = jest.fn();
  expect(readSchedule(written, report)).toBe(readSchedule(cron, report));
  expect(report).not.toHaveBeenCalled();
});

test("no service may depend on a job", () => {
  expect(JSON.stringify(read(file("triggers: { manual: true }", "depends_on: [dump]")).errors)).toContain(
    "names the job dump",
  );
});

test.each([
  ["europe/berlin", "Europe/Berlin"],
  // The former names of these zones are Asia/Calcutta and Europe/Kiev, which hosts may lack.
  ["asia/kolkata", "Asia/Kolkata"],
  ["EUROPE/KYIV", "Europe/Kyiv"],
])("the time zone %s of a job means %s", (written, timezone) => {
  const { file: result } = read(file(at(`{ cron: "0 0 * * *", timezone: ${written} }`)));
  expect(result.services.dump).toMatchObject({
    deploy: { labels: { "digitalocean-swarm.job": JSON.stringify({ cron: "0 0 * * *", timezone }) } },
  });
});
