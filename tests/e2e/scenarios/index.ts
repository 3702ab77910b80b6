import { SHORT_GATE } from "../gate/gate";
import { type Group, inLongGate, type ListedScenario, type Scenario } from "../runner/scenario";
import { ACCOUNT } from "./account/account";
import { LEFTOVERS } from "./account/leftovers";
import { REAL_API } from "./account/real-api/scenarios";
import { SMOKE } from "./account/smoke";
import { TEAM_ACCOUNT } from "./account/team-account";
import { ACCESS } from "./cluster/access";
import { CHANGES } from "./cluster/changes";
import { DELETION_PROTECTION, PROTECTED_REMOVAL } from "./cluster/deletion-protection";
import { DESTROY } from "./cluster/destroy";
import { ERRORS } from "./cluster/errors";
import { FIXED_SETTINGS } from "./cluster/fixed-settings";
import { FORMS } from "./cluster/forms";
import { LAST_STATE } from "./cluster/last-state";
import { MESH } from "./cluster/mesh";
import { NEW_DROPLETS } from "./cluster/new-droplets";
import { PLANS } from "./cluster/plans";
import { POOLS } from "./cluster/pools";
import { PROJECTS } from "./cluster/projects";
import { RECONCILE } from "./cluster/reconcile";
import { ROTATIONS } from "./cluster/rotations";
import { SITE } from "./cluster/site";
import { WORSE_OFF } from "./cluster/worse-off";
import { ADVICE } from "./commands/advice";
import { COMMANDS } from "./commands/commands";
import { CONFIRMATION } from "./commands/confirmation/confirmation";
import { CONSOLE } from "./commands/console";
import { DEPLOY } from "./commands/deploy";
import { DEVELOPMENT_FILES } from "./commands/development-files";
import { FORWARD } from "./commands/forward";
import { LOGS } from "./commands/logs";
import { MISHAPS } from "./commands/mishaps";
import { STATUS } from "./commands/status/scenarios";
import { TRUTHFUL_ALERTS } from "./commands/truthful-alerts";
import { UNATTENDED } from "./commands/unattended";
import { BLOCK_DATA } from "./data/block-data";
import { DATA } from "./data/data";
import { LEDGERS } from "./data/ledgers";
import { VOLUME_BACKUPS } from "./data/volume-backups";
import { VOLUME_COMMANDS } from "./data/volume-commands";
import { VOLUME_DOUBTS } from "./data/volume-doubts";
import { DUMPS } from "./data/volume-dumps";
import { VOLUME_RESTORES } from "./data/volume-restores";
import { VOLUME_RULES } from "./data/volume-rules";
import { VOLUME_SNAPSHOTS } from "./data/volume-snapshots";
import { WRITTEN_FILES } from "./data/written-files/scenarios";
import { SURVIVED } from "./failures/disasters/scenarios";
import { STRUCK } from "./failures/during-changes";
import { KILLS } from "./failures/kills";
import { LOST_HOSTS } from "./failures/lost-hosts";
import { RECOVERY } from "./failures/recovery";
import { REPAIR } from "./failures/repair/scenarios";
import { FAULTS } from "./failures/repairs";
import { REVERTS } from "./failures/reverts";
import { BACKUPS } from "./failures/swarm-backups";
import { WALKS } from "./failures/walks";
import { CHECKED_CHANGES } from "./hosts/checked-changes";
import { ENGINES } from "./hosts/engines";
import { HOST_FIREWALLS } from "./hosts/host-firewalls";
import { CLOUD_INITS, HOSTS } from "./hosts/hosts";
import { FIRST_BOOTS, INTERRUPTED_BOOTS } from "./hosts/interrupted-boots";
import { NODE_VOLUMES } from "./hosts/node-volumes";
import { PREPARED_IMAGE } from "./hosts/prepared-image";
import { ROLLOUTS } from "./hosts/rollouts";
import { STOCK } from "./hosts/stock";
import { BUILD_CONTEXTS } from "./images/build-contexts";
import { BUILD_SOURCES } from "./images/build-sources";
import { HAZARDS } from "./images/hazards";
import { IMAGE_CLEANUP } from "./images/image-cleanup";
import { IMAGE_STORE } from "./images/image-store";
import { MONOREPO } from "./images/monorepo";
import { FIRST_HOUR } from "./ingress/first-hour";
import { FIRST_SHOP } from "./ingress/first-shop";
import { GROWTH } from "./ingress/growth";
import { INGRESS_SCENARIOS } from "./ingress/ingress";
import { DOCS } from "./manual/docs";
import { EXAMPLES } from "./manual/examples";
import { FIRST_EXAMPLE } from "./manual/first-example";
import { GUIDES, PROJECT_UPGRADES } from "./manual/guides";
import { INSTALLED } from "./manual/installed";
import { PROCEDURES } from "./manual/procedures";
import { TEAM } from "./manual/team";
import { WORKFLOW } from "./manual/workflow";
import { OWN_HOSTS } from "./own-hosts/scenario";
import { RAILS } from "./rails/daily-work";
import { COMPOSE_APPLICATIONS } from "./releases/compose-applications";
import { RANDOM_EDITS } from "./releases/edits";
import { LIFECYCLE_RULES } from "./releases/lifecycle-rules";
import { RELEASE_FAILURES } from "./releases/release-failures";
import { RELEASE_ORDER } from "./releases/release-order";
import { RELEASE_VISITORS } from "./releases/release-visitors";
import { RELEASES } from "./releases/releases";
import { ROLLBACK } from "./releases/rollback";
import { ROOM_AND_DRAINS } from "./releases/room-and-drains";
import { RULES_IN_PULUMI } from "./releases/rules-in-pulumi";
import { SPREAD } from "./releases/spread";
import { CONTAINERS } from "./security/containers";
import { CONTROL_PLANE } from "./security/control-plane";
import { CREDENTIALS } from "./security/credentials";
import { DOCKER_API } from "./security/docker-api";
import { ENCRYPTED_NETWORKS } from "./security/encrypted-networks";
import { LIFETIME } from "./security/lifetime";
import { PLANES } from "./security/planes";
import { SECRETS } from "./security/secrets";
import { SECURITY } from "./security/security";
import { ISOLATION } from "./stacks/isolation";
import { LIKE_COMPOSE } from "./stacks/like-compose";
import { LOCAL_PATHS } from "./stacks/local-paths";
import { PORT_RANGE } from "./stacks/port-range";
import { SPECS } from "./stacks/specs";
import { STACK_CHANGES } from "./stacks/stack-changes";
import { STACKS } from "./stacks/stacks";
import { UPGRADE } from "./upgrades/upgrade";
import { UPGRADE_RELEASES } from "./upgrades/upgrade-releases";

type Topics = ListedScenario["topics"];

/** Returns a group of scenarios that cover these topics of runner/topics.ts. */
const about = (topics: Topics, ...scenarios: readonly Scenario[]): Group =>
  scenarios.map(scenario => ({ ...scenario, topics }));

/** Like {@link about}, but gives each scenario a group of its own, so that several labs can share them. */
const eachAbout = (topics: Topics, ...scenarios: readonly Scenario[]): Group[] =>
  scenarios.map(scenario => about(topics, scenario));

/** Each group begins without a cluster. Its scenarios run in order, each from the cluster that the previous one left. */
export const GROUPS: readonly Group[] = [
  about(["basics", "init", "deploy", "rollback"], SHORT_GATE),

  // The account
  about(["account"], ...ACCOUNT),
  about(["account"], inLongGate(LEFTOVERS)),
  ...eachAbout(["account"], ...REAL_API, ...TEAM_ACCOUNT),
  ...eachAbout(["init"], ...SMOKE),

  // The cluster
  about(["basics", "joins", "account"], ...FORMS),
  about(["basics"], ...ERRORS),
  about(["basics", "guards"], PLANS),
  about(["basics", "package"], ...PROJECTS),
  about(["joins", "removals"], ...CHANGES),
  about(["joins", "removals", "rollouts"], ...SITE),
  about(["joins", "removals"], ...RECONCILE),
  about(["joins"], ...ROTATIONS),
  about(["removals"], ...WORSE_OFF),
  about(["removals", "guards"], ...DESTROY),
  about(["guards", "removals"], DELETION_PROTECTION),
  about(["guards", "volumes"], PROTECTED_REMOVAL),
  about(["releases", "rollouts", "status"], ...MESH),
  ...eachAbout(["guards"], ...FIXED_SETTINGS, ...NEW_DROPLETS, ...LAST_STATE),
  ...eachAbout(["account", "boot"], ...POOLS),
  ...eachAbout(["ssh"], ...ACCESS),
  about(["joins", "removals", "ssh"], OWN_HOSTS),

  // Hosts
  about(["boot"], ...STOCK),
  about(["boot"], ...HOSTS),
  about(["boot"], ...CLOUD_INITS),
  about(["boot", "joins"], ...FIRST_BOOTS),
  about(["boot", "joins"], ...HOST_FIREWALLS),
  about(["boot", "removals"], ...NODE_VOLUMES),
  about(["boot"], ...PREPARED_IMAGE.map(inLongGate)),
  ...eachAbout(["boot"], ...INTERRUPTED_BOOTS),
  ...eachAbout(["joins", "removals", "dockerApi"], ...ENGINES),
  ...eachAbout(["rollouts"], ...ROLLOUTS),
  about(["rollouts", "dockerApi", "joins"], CHECKED_CHANGES),

  // Failures
  about(["repair", "status"], ...REPAIR),
  about(["joins", "removals"], ...STRUCK),
  about(["joins", "removals"], ...FAULTS),
  about(["joins", "removals"], ...KILLS),
  about(["joins", "removals"], ...WALKS),
  about(["guards", "removals"], REVERTS),
  ...eachAbout(["recovery", "removals", "swarmBackups"], ...RECOVERY),
  ...eachAbout(["recovery", "removals"], ...LOST_HOSTS),
  ...eachAbout(["recovery", "autolock"], ...SURVIVED),
  ...eachAbout(["swarmBackups"], ...BACKUPS),

  // Security
  about(["account", "boot", "ssh"], ...SECURITY, ...CONTAINERS, ...CREDENTIALS),
  about(["autolock", "joins"], ...CONTROL_PLANE),
  about(["dockerApi"], ...DOCKER_API),
  about(["basics"], ...SECRETS),
  about(["account"], ...PLANES),
  about(["account"], ...LIFETIME),
  ...eachAbout(["tunnel"], ...ENCRYPTED_NETWORKS),

  // Stacks and their releases
  [
    ...about(["releases"], RANDOM_EDITS),
    ...about(["forward"], inLongGate(FORWARD)),
    ...about(["releases"], ...[RELEASE_ORDER, RELEASE_FAILURES].map(inLongGate)),
    ...about(["releases", "volumes"], ...VOLUME_RULES.map(inLongGate)),
    ...about(["releases"], ...LIFECYCLE_RULES.map(inLongGate)),
    ...about(["releases", "removals"], ...ROOM_AND_DRAINS),
    ...about(["releases"], SPREAD),
    ...about(["releases", "stacks"], ...RULES_IN_PULUMI),
  ],
  about(["stacks", "releases"], ...STACKS),
  about(["compose", "releases"], ...STACK_CHANGES),
  about(["compose"], ...SPECS),
  about(["releases", "rollouts"], PORT_RANGE),
  about(["compose"], ...LOCAL_PATHS),
  about(["compose", "commands", "logs"], ...LIKE_COMPOSE),
  ...eachAbout(["compose"], ...ISOLATION),
  ...eachAbout(["releases"], RELEASE_VISITORS, COMPOSE_APPLICATIONS, ...RELEASES),
  ...eachAbout(["rollback"], ...ROLLBACK),
  about(["releases", "jobs", "files", "ingress", "init"], RAILS),

  // Images and the ingress
  about(["images"], ...IMAGE_CLEANUP),
  ...eachAbout(["images"], BUILD_CONTEXTS, BUILD_SOURCES, HAZARDS, MONOREPO, ...IMAGE_STORE),
  ...eachAbout(["ingress", "images"], FIRST_SHOP, ...FIRST_HOUR),
  ...eachAbout(["ingress"], ...INGRESS_SCENARIOS, GROWTH),

  // Data
  about(["files"], ...WRITTEN_FILES),
  about(["volumeBackups"], ...VOLUME_SNAPSHOTS),
  ...eachAbout(["volumes", "removals"], ...DATA, ...LEDGERS),
  ...eachAbout(["volumes", "guards"], ...BLOCK_DATA),
  ...eachAbout(["volumes"], ...VOLUME_COMMANDS),
  ...eachAbout(["volumeBackups"], ...VOLUME_BACKUPS, VOLUME_RESTORES, VOLUME_DOUBTS, DUMPS),

  // Commands
  about(["commands", "status", "ssh", "autolock"], ...COMMANDS.map(inLongGate)),
  about(["status"], STATUS),
  about(["status", "volumeBackups"], MISHAPS),
  about(["logs"], ...LOGS),
  about(["deploy"], DEPLOY),
  about(["deploy", "stacks"], CONFIRMATION),
  ...eachAbout(["status", "guards"], ...CONSOLE, ...ADVICE),
  ...eachAbout(["alerts", "jobs"], ...UNATTENDED, ...TRUTHFUL_ALERTS),
  ...eachAbout(["init"], ...DEVELOPMENT_FILES),

  // The manual
  about(["init", "package"], ...INSTALLED),
  about(["guides"], PROCEDURES),
  ...eachAbout(["guides", "init"], ...GUIDES, ...FIRST_EXAMPLE),
  ...eachAbout(["guides", "package"], ...DOCS),
  ...eachAbout(["examples"], ...EXAMPLES),
  ...eachAbout(["examples", "ssh"], WORKFLOW),
  ...eachAbout(["stacks", "rollback"], ...TEAM),

  ...eachAbout(["upgrades"], ...UPGRADE, ...UPGRADE_RELEASES, ...PROJECT_UPGRADES),
];
