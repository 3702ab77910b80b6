const PROCEDURES = 'the scenario "docs: the procedures" pastes it';
const RAILS = 'the scenario "rails:" pastes it';

/**
 * The `console` blocks that are not marked with `run`, by page and heading, with one reason for each block. The reasons
 * are not in the pages, because users also read the installed manual as plain text.
 */
export const NOT_RUN: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  "README.md": {
    "As a Pulumi component": ["its lines are those of docs/swarm.md, which a scenario pastes"],
    "From a compose file": ["the scenarios of the guides and of rollbacks run them"],
    "The demo and the tests": ["it installs packages and starts a lab of its own", "CI runs it"],
  },
  "docs/backups.md": {
    "Set it up": ["the scenario of the README's first example does the same"],
    "With plain restic": [PROCEDURES],
    "The swarm's state": ["another scenario does the same"],
    "Restore a swarm whose managers are all lost": ["another scenario does the same"],
    "Get files from a snapshot": ["another scenario does the same"],
  },
  "docs/data.md": {
    "Volumes that outlive their node": [PROCEDURES],
    "Start again with an empty volume": [PROCEDURES],
  },
  "docs/files.md": {
    "Files outside volumes": ["the warning needs a service that has written data outside its volumes"],
  },
  "docs/first-site.md": {
    "The first release": ["it is the README's block, which a scenario pastes"],
  },
  "docs/migrating.md": {
    "Move to a new cluster": Array<string>(7).fill(PROCEDURES),
  },
  "docs/operate.md": {
    "Renew the API token": ['the scenario "status:" renews a token'],
  },
  "docs/production.md": {
    "Compose files": ["the unit tests do the same"],
  },
  "docs/program.md": {
    Targets: ['the scenario "plans:" runs both'],
  },
  "docs/projects.md": {
    "Connect a database client": ["it runs until Ctrl-C, and has its own scenario"],
    "Move a cluster out of a clone": ["a scenario runs it in another folder"],
  },
  "docs/recipes.md": {
    "Copy the data": [RAILS],
    "Switch all clients": [RAILS],
  },
  "docs/recovery.md": {
    "The only droplet is gone": ["the recovery scenarios do the same"],
    "Docker cannot be repaired": [
      "the case beyond-repair does the same",
      "the case beyond-repair does the same",
    ],
    "Copy the data from a replaced droplet": ["the recovery scenarios do the same"],
    "Abandoned copies": ["it needs a lost swarm"],
    "The state is lost": ["lost-state.slow.test.ts pastes it", ...Array<string>(3).fill(PROCEDURES)],
  },
  "docs/releases.md": {
    Releases: ["the scenario of the tutorial deploys a release"],
  },
  "docs/requirements.md": {
    "Test it on DigitalOcean": ["the smoke test has its own scenarios"],
  },
  "docs/rollback.md": {
    "Go back to an earlier release": ["the scenarios of rollbacks run it"],
    "Revert a commit": ["the scenario of the workflow reverts a release"],
  },
  "docs/security.md": {
    "Encrypt traffic between services": ["it needs a kernel with ESP, and has its own scenario"],
  },
  "docs/services.md": {
    "Open a shell in a container": ["the shell needs a terminal"],
    Images: ["it needs an account at a registry"],
    "The image store": ["the scenarios of the image store do the same"],
  },
  "docs/troubleshooting.md": {
    Troubleshooting: ["another scenario does the same"],
    "Docker has failed": ["a scenario runs the same command from the advice of status"],
  },
  "docs/variables.md": {
    "Stored files": ["it needs your own file"],
  },
  "lab/README.md": {
    "The lab: a local DigitalOcean": [
      "lab/tests/api/down.test.ts and every scenario bring a lab up and down",
    ],
    "Use it": ['the stack "lab" of this repository has both'],
  },
  "lab/rehearsal/README.md": {
    "The rehearsal": ["lab/tests/rehearsal and the core scenarios do it"],
  },
  "tests/README.md": {
    Scenarios: ["CI runs it"],
    "Repeat a failure": ["it needs a failure"],
    "Which scenarios to run": ["these commands run scenarios"],
    "Add a released version": ["it runs scenarios"],
    "Random walks": [
      "one of the scenarios is a walk",
      "it takes two hours, and the nightly workflow runs a part of it",
    ],
    "Random damage": ["these commands run a scenario"],
    "Random damage to a bucket": ["CI runs its first seeds"],
    "Random edits": ["one of the scenarios is a short run"],
  },
};
