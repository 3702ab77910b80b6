/** Runs `env` on a configuration that the Pulumi CLI encrypts. */
import { needing } from "../../../needs";
import { save } from "../../../unit/helpers/compose/folder";
import { LIMIT, runWithPulumi } from "../../helpers/real-pulumi";
import { inStack } from "../../helpers/stack-folder";

const withPulumi = needing("pulumi");

const shell = (script: string, input = ""): string =>
  runWithPulumi(script, { TMPDIR: inStack("tmp") }, input);

/** Writes a project as version 0.8.0 did: a whole file, and a variable that outranks one of its lines. */
function oldProject(): void {
  save(inStack("."), {
    "state/": "",
    "tmp/": "",
    "compose.yaml":
      'services: { web: { image: "shop:${TAG}", env_file: app.env }, db: { image: db, environment: { PIN: "${PIN:-}" } } }',
    "Pulumi.yaml": "name: shop\nruntime: nodejs\n",
    "Pulumi.prod.yaml":
      'config:\n  # The site\n  shop:stacks:\n    shop:\n      compose: compose.yaml\n      variables:\n        TAG: "8.0"\n',
  });
  shell(
    `pulumi stack init prod
    pulumi config set --secret --path 'stacks.shop.storedFiles["app.env"]'
    echo live-key | pulumi config set --secret --path stacks.shop.variables.KEY`,
    "KEY=sample\nB_URL=db://${KEY}\nMODE=first-mode\nSIZE=20\n",
  );
}

withPulumi(
  "two branches that change and add different names merge",
  () => {
    oldProject();
    expect(shell("VISUAL=true swarm env edit")).toContain("No value in effect has changed");
    shell(`git init -b main; git config user.name Test; git config user.email test@example.com
    git add Pulumi.prod.yaml; git commit -m Start; git checkout -b other
    echo next-key | swarm env set KEY; echo 1 | swarm env set A_NEW --service web; git commit -am Other
    git checkout main
    echo 30 | swarm env set SIZE; echo 2 | swarm env set Z_NEW --service shop_web; git commit -am Main
    git merge other`);

    expect(shell("for name in B_URL SIZE A_NEW Z_NEW TAG; do swarm env get $name; echo; done")).toBe(
      "db://next-key\n30\n1\n2\n8.0\n",
    );
    const shown = shell("swarm env list; cat Pulumi.prod.yaml");
    expect(shown).toMatch(/^KEY +web +stored app.env$[^]*# The site/m);
    expect(shown).not.toMatch(/next-key|first-mode/);
  },
  LIMIT,
);

withPulumi(
  "a text passes through Pulumi exactly, and a killed `edit` leaves nothing",
  () => {
    oldProject();
    const text = ' it\'s "$1" # \\ ü\r\n012\n\r';
    for (const target of ["KEY", "PIN", "NEW --service db"])
      expect(shell(`swarm env set ${target} >&2; swarm env get ${target}`, text)).toBe(text);
    for (const value of ["012", "true", ""])
      expect(shell("swarm env set PIN --raw >&2; swarm env get PIN", value)).toBe(value);
    for (const tag of ["1.10", "prod"])
      expect(shell("swarm env set TAG >&2; swarm env get TAG", tag)).toBe(tag);
    expect(() => shell("echo | swarm env set KEY")).toThrow("got no value");
    expect(() => shell("swarm env unset TAG")).toThrow("needs TAG");
    expect(shell("swarm env unset NEW; cat Pulumi.prod.yaml")).not.toContain("environment:");

    const before = shell("cat Pulumi.prod.yaml");
    shell(`VISUAL='echo NEW=1 >>"$0"; kill -KILL $PPID; :' swarm env edit || test $? = 137
    timeout 60 sh -c 'while grep -rq first-mode tmp; do sleep 0.1; done'`);
    expect(shell("cat Pulumi.prod.yaml")).toBe(before);
  },
  LIMIT,
);

withPulumi.each([
  ["together", "", 0],
  ["one at a time, if Pulumi ignores the variable", "unset PULUMI_OPTION_SECRET", 5],
])(
  "several values are encrypted %s, and none is an argument",
  (_, before, singleRuns) => {
    oldProject();
    const text = " a,\"b\" = 'c' ü\n\nd\n";
    save(inStack("."), {
      "bin/pulumi": `#!/bin/sh\n${before}\necho "$*" >>calls\nexec "${shell("command -v pulumi").trim()}" "$@"\n`,
    });
    shell('chmod +x bin/pulumi; PATH="$PWD/bin:$PATH"; swarm env set PIN', text);

    expect(shell("swarm env get PIN; swarm env get B_URL")).toBe(`${text}db://live-key`);
    expect(shell("cat calls").match(/^config set /gm) ?? []).toHaveLength(singleRuns);
    expect(shell("cat calls Pulumi.prod.yaml")).not.toContain("live-key");
  },
  LIMIT,
);

withPulumi(
  "a stored file can be edited with `pulumi config get` and `pulumi config set`, as in version 0.8.0",
  () => {
    oldProject();
    const key = `--path 'stacks.shop.storedFiles["app.env"]'`;
    const roundTrip = (edit: string) =>
      shell(`VISUAL=true swarm env edit >&2; pulumi config get ${key} >copy.env
      (${edit}) <copy.env | pulumi config set --secret ${key}; cat copy.env`);

    expect(roundTrip("sed s/live-key/next-key/")).toContain('"KEY":"KEY=live-key"');
    expect(shell("swarm env get B_URL")).toBe("db://next-key");
    expect(roundTrip("cat; echo ADDED=new")).toContain('"KEY":"KEY=next-key"');
    expect(shell("swarm env get ADDED; swarm env get SIZE")).toBe("new20");
  },
  LIMIT,
);
