import * as assert from "node:assert/strict";

import * as pulumi from "@pulumi/pulumi";

import { resolve } from "../../../../components/cluster/resolve";
import { readEndpoint } from "../../../../components/swarm/backup/endpoint";
import { readSchedule } from "../../../../components/swarm/backup/schedule";
import { CLUSTER } from "../../helpers/cluster";
import { BACKUP, VOLUME_BACKUPS } from "../../helpers/invalid-arguments/backup-cases";
import { startRecording, valueOf } from "../../helpers/mocks";

const refuse = (reason: string) => assert.fail(reason);
const read = (endpoint: string, region?: string) =>
  readEndpoint({ endpoint, region, bucket: "our.files" }, refuse);

test.each([
  ["ams3.digitaloceanspaces.com", "us-east-1"],
  ["s3.amazonaws.com", undefined],
  ["s3.eu-central-1.amazonaws.com", "eu-central-1"],
  ["s3-eu-west-1.amazonaws.com", "eu-west-1"],
  ["s3-fips.dualstack.us-gov-west-1.amazonaws.com", "us-gov-west-1"],
  ["s3.cn-north-1.amazonaws.com.cn", "cn-north-1"],
  ["s3.us-west-004.backblazeb2.com", "us-west-004"],
  ["s3.fr-par.scw.cloud", "fr-par"],
  ["s3.gra.io.cloud.ovh.net", "gra"],
  ["fsn1.your-objectstorage.com", "fsn1"],
  ["s3.wasabisys.com", "us-east-1"],
  ["s3.eu-central-2.wasabisys.com", "eu-central-2"],
  ["sos-ch-gva-2.exo.io", "ch-gva-2"],
  [`${"a".repeat(32)}.eu.r2.cloudflarestorage.com`, "us-east-1"],
])("each spelling of %s has the region %s", (host, region) => {
  const endpoint = `https://${host}`;
  for (const written of [
    endpoint,
    host,
    ` ${endpoint.toUpperCase()}/ `,
    `our.files.${host}`,
    `${host}/our.files/`,
  ])
    expect(read(written)).toEqual({ endpoint, region });
});

test.each(["https://our.files.example.com", "https://s3.eu-home.example.com", "https://[2001:db8::1]:9000"])(
  "%s is left as it is",
  endpoint => expect(read(endpoint)).toEqual({ endpoint }),
);

test("a given region wins, and selects the regional endpoint at AWS", () => {
  expect(read("s3.fr-par.scw.cloud", "other").region).toBe("other");
  expect(read("s3.amazonaws.com", "eu-west-1").endpoint).toBe("https://s3.eu-west-1.amazonaws.com");
});

test.each([
  ["other.s3.fr-par.scw.cloud", /contains "other".* Write https:\/\/s3.fr-par.scw.cloud,/],
  ["s3.example.com/our.files/prod", /any folder in `prefix`/],
  ["s3://our.files", /is not the https URL/],
])("the endpoint %s is refused", (written, error) => expect(() => read(written)).toThrow(error));

test.each([
  ["30 3 * * *", "*-*-* 03:30:00"],
  [" */20  1-7/3 * * * ", "*-*-* 01,04,07:00,20,40:00"],
  ["0 0 */10 JAN,jul *", "*-01,07-01,11,21,31 00:00:00"],
  ["0 3 * * FRI-SUN", "Fri,Sat,Sun *-*-* 03:00:00"],
  ["0 3 */1 * 0,7", "Sun *-*-* 03:00:00"],
  ["0 3 * * 1/2", "Mon,Wed,Fri *-*-* 03:00:00"],
  ["@hourly", "*-*-* *:00:00"],
  ["@Weekly", "Sun *-*-* 00:00:00"],
])("the cron expression %j becomes %s", (cron, calendar) =>
  expect(readSchedule(cron, refuse)).toBe(calendar),
);

test.each(["weekly", "*:0/15", "01-01", "Mon..Fri *-*-* 03:30 Europe/Berlin"])(
  "the schedule %s is kept",
  calendar => expect(readSchedule(calendar, refuse)).toBe(calendar),
);

test.each([
  ["0 3 1 * MON", /write `Mon \*-\*-01 03:00:00` for the days that match both/],
  ["0 3 * *", /five fields/],
  ["0 0 3 * * ?", /five fields/],
  ["0 24 * * *", /its hour, "24"/],
  ["0 3 30 feb *", /never due/],
  ["@reboot", /is not a schedule/],
])("the schedule %s is refused", (cron, error) => expect(() => readSchedule(cron, refuse)).toThrow(error));

test("all kinds of backup get the normalized values, also from Outputs", async () => {
  await startRecording();
  const [schedule, endpoint] = ["@daily", pulumi.output("s3.fr-par.scw.cloud/")];
  const { backup, volumeBackups, snapshots } = resolve("demo", {
    ...CLUSTER,
    backup: { ...BACKUP, endpoint, schedule },
    volumeBackups: { ...VOLUME_BACKUPS, endpoint, schedule },
    volumeSnapshots: { token: "token", schedule },
  });
  assert.ok(backup && volumeBackups);
  const { SCHEDULE, STORAGE } = await valueOf(volumeBackups);
  expect([backup.schedule, SCHEDULE, snapshots?.schedule]).toEqual(Array(3).fill("*-*-* 00:00:00"));
  for (const storage of [STORAGE, await valueOf(backup.storage)])
    expect(JSON.parse(storage)).toMatchObject({ endpoint: "https://s3.fr-par.scw.cloud", region: "fr-par" });
});
