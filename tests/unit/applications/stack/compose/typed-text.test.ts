/** Compose files with the slips of typing, and with the characters that come along with pasted text. */
import { read } from "../../../helpers/compose/folder";

const WEB = "services:\n  web:\n    image: i\n";
const JOB = `${WEB}jobs:\n  mail:\n    image: i\n`;

/** In these tests, "~" stands for a no-break space. */
const readText = (text: string) =>
  read({ "compose.yaml": `${text.replaceAll("~", "\u00a0")}\n`, Dockerfile: "FROM base" }, { builds: true });

describe("the name of a variable", () => {
  test.each([
    [`${WEB}    environment: [DEBUG = hunter2]`, "services.web.environment", "contains a space"],
    [`${WEB}    environment: [DEBUG hunter2]`, "services.web.environment", "contains a space"],
    [`${WEB}    environment: { "DEBUG ": hunter2 }`, "services.web.environment", "contains a space"],
    [`${WEB}    environment: { ~DEBUG: hunter2 }`, "services.web.environment", "has a no-break space"],
    [`${WEB}    environment: [“DEBUG=hunter2”]`, "services.web.environment", "has curly quotes"],
    [`${WEB}    build: { args: [DEBUG = hunter2] }`, "services.web.build.args", "contains a space"],
    [
      `${WEB}    pre_start: [{ command: x, environment: [DEBUG = hunter2] }]`,
      "services.web.pre_start[0].environment",
      "contains a space",
    ],
    [
      `${JOB}    triggers: { manual: true }\n    environment: [DEBUG = hunter2]`,
      "jobs.mail.environment",
      "contains a space",
    ],
  ])("%j is a hazard, whose message lacks the value", (text, at, fault) => {
    const { errors, hazards } = readText(text);
    const warnings = hazards.map(({ path, reason }) => `${path}: ${reason}`);
    expect(errors).toEqual([]);
    expect(warnings).toEqual([
      expect.stringContaining(
        `${at}: the variable DEBUG is not set under that name, because its name ${fault}`,
      ),
    ]);
    expect(warnings.join()).not.toContain("hunter2");
  });

  test("spaces and curly quotes in a value give no warning", () => {
    const text = `${WEB}    environment: [TITLE=Corner Shop, GREETING=“Bonjour~!”, discovery.type=single]`;
    expect(readText(text)).toMatchObject({ errors: [], warnings: [], hazards: [] });
  });

  test("a space between the words of a name may be intended", () => {
    const { advice, hazards } = readText(`${WEB}    environment: [ConnectionStrings__Main Database=db]`);
    expect(advice).toEqual([expect.stringContaining("contains a space")]);
    expect(hazards).toEqual([]);
  });
});

test.each([
  [`${WEB}~~~~ports: ["80:80"]`, /ports: has a no-break space/],
  [`${WEB}   ~restart: always`, /line 4: has a no-break space/],
  [`${WEB}    restart:~always`, /line 4: has a no-break space/],
  [`${WEB}    restart: always~`, /services.web.restart: has a no-break space/],
  [`${WEB}    ports:~\n      - 80:80`, /line 4: has a no-break space/],
  [`${WEB}    ports:\n      -~80:80`, /services.web.ports\[0\]: has a no-break space/],
  [`${WEB}    environment:\n      -~A=b`, /services.web.environment: has a no-break space/],
  [`${WEB}~\n    restart: always`, /line 4: has a no-break space/],
  ["services:\n  web:\n    image:~i", /services.web: has a no-break space/],
  [`${WEB}    ports: ["81:81", “8080:80”]`, /services.web.ports\[1\]: has curly quotes/],
  [`${WEB}    x-ports: [‘shop.example.com:80’]`, /services.web.x-ports\[0\]: has curly quotes/],
  [`${WEB}    restart: “no”`, /services.web.restart: has curly quotes/],
  [`${WEB}    volumes: [“rows:/data”]\nvolumes: { rows: }`, /services.web.volumes\[0\]: has curly quotes/],
  [
    `${JOB}    triggers: { schedule: “0 3 * * *” }`,
    /jobs.mail.triggers.schedule\[0\].cron: has curly quotes/,
  ],
  [`${WEB}    environment:\n      - DEBUG: false`, /environment: has an item in the form `- NAME: value`/],
  [`${WEB}    x_ports: []`, /did you mean x-ports\?/],
  [`${WEB}    X-Ports: []`, /did you mean x-ports\?/],
  [`${WEB}    xports: []`, /did you mean x-ports\?/],
  [`${WEB}    x_remove: {}`, /did you mean x-remove\?/],
  [`${WEB}    port: []`, /did you mean ports\?/],
])("the error for %j names the cause", (text, error) => {
  expect(readText(text).errors[0]).toMatch(error);
});

test.each([
  [`${WEB}    environment: { TITLE: “Shop~!” }\n    restart: sometimes`, /restart: must be/],
  [`${WEB}    environment: { TITLE: "“\${UNSET_KEY}~!”" }`, /UNSET_KEY/],
  [`${WEB}    hostname: a~b\n   restart: always`, /is not valid YAML/],
])("such a character is not blamed for the other error in %j", (text, error) => {
  expect(readText(text).errors).toEqual([expect.stringMatching(error)]);
});
