import { SHORT_GATE } from "../gate/gate";
import { inLongGate, type Scenario } from "../runner/scenario";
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
import { ENGINES } from "./hosts/engines";
import { HOST_FIREWALLS } from "./hosts/host-firewalls";
import { CLOUD_INITS, HOSTS } from "./hosts/hosts";
import { FIRST_BOOTS, INTERRUPTED_BOOTS } from "./hosts/interrupted-boots";
import { NODE_VOLUMES } from "./hosts/node-volumes";
import { PREPARED_IMAGE } from "./hosts/prepared-image";
import { ROLLOUTS } from "./hosts/rollouts";
import { STOCK } from "./hosts/stock";
import { BUILD_CONTEXTS } from "./images/build-contexts";
import { HAZARDS } from "./images/hazards";
import { IMAGE_CLEANUP } from "./images/image-cleanup";
import { IMAGE_STORE } from "./images/image-store";
import { FIRST_HOUR } from "./ingress/first-hour";
import { FIRST_SHOP } from "./ingress/first-shop";
import { GROWTH } from "./ingress/growth";
import { INGRESS_SCENARIOS } from "./ingress/ingress";
import { DOCS } from "./manual/docs";
import { EXAMPLES } from "./manual/examples";
import { FIRST_EXAMPLE } from "./manual/first-example";
import { GUIDES } from "./manual/guides";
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
import { SPECS } from "./stacks/specs";
import { STACK_CHANGES } from "./stacks/stack-changes";
import { STACKS } from "./stacks/stacks";
import { UPGRADE } from "./upgrades/upgrade";
import { UPGRADE_RELEASES } from "./upgrades/upgrade-releases";

/** Splits scenarios into groups of `size`, so that several labs can share them. */
const inParts = (scenarios: readonly Scenario[], size: number) =>
  Array.from({ length: Math.ceil(scenarios.length / size) }, (_, i) =>
    scenarios.slice(i * size, (i + 1) * size),
  );

/**
 * The groups of scenarios. Each group begins without a cluster. Its scenarios run in order, each from the cluster that the previous
 * one left. The longest groups come first, so that no lab is still busy with one at the end.
 */
export const GROUPS: readonly (readonly Scenario[])[] = [
  REPAIR,
  [
    RANDOM_EDITS,
    inLongGate(FORWARD),
    ...[RELEASE_ORDER, RELEASE_FAILURES, ...VOLUME_RULES, ...LIFECYCLE_RULES].map(inLongGate),
    ...ROOM_AND_DRAINS,
    SPREAD,
    ...RULES_IN_PULUMI,
  ],
  ...inParts([...GUIDES, ...FIRST_EXAMPLE, ...DEVELOPMENT_FILES, ...DOCS], 1),
  [PROCEDURES],
  [RAILS],
  [OWN_HOSTS],
  [SHORT_GATE],
  [STATUS],
  FORMS,
  ...inParts(LEDGERS, 1),
  MESH,
  ...inParts([FIRST_SHOP, ...FIRST_HOUR, BUILD_CONTEXTS, ...INGRESS_SCENARIOS, GROWTH, ...ISOLATION], 1),
  ...inParts(
    [
      ...UNATTENDED,
      ...TRUTHFUL_ALERTS,
      ...RECOVERY,
      ...VOLUME_BACKUPS,
      VOLUME_RESTORES,
      VOLUME_DOUBTS,
      DUMPS,
    ],
    1,
  ),
  STRUCK,
  ERRORS,
  CHANGES,
  WORSE_OFF,
  FAULTS,
  STACKS,
  ...inParts([RELEASE_VISITORS, COMPOSE_APPLICATIONS, ...RELEASES], 1),
  STACK_CHANGES,
  SPECS,
  LOCAL_PATHS,
  WRITTEN_FILES,
  LIKE_COMPOSE,
  SITE,
  ...inParts([...UPGRADE, ...UPGRADE_RELEASES], 1),
  ...inParts(DATA, 1),
  ...inParts(BLOCK_DATA, 1),
  ...inParts(VOLUME_COMMANDS, 1),
  ...inParts([...FIXED_SETTINGS, ...NEW_DROPLETS, ...CONSOLE, ...LAST_STATE, ...ADVICE, PLANS], 1),
  ...inParts(POOLS, 1),
  VOLUME_SNAPSHOTS,
  IMAGE_CLEANUP,
  LOGS,
  ...inParts(IMAGE_STORE, 1),
  ...inParts(ROLLBACK, 1),
  [HAZARDS],
  ...inParts(SURVIVED, 1),
  WALKS,
  ACCOUNT,
  ...inParts([...REAL_API, ...TEAM_ACCOUNT], 1),
  ...inParts(ACCESS, 1),
  PROJECTS,
  INSTALLED,
  [DEPLOY],
  [CONFIRMATION],
  ...inParts(ROLLOUTS, 1),
  RECONCILE,
  KILLS,
  [REVERTS],
  [...SECURITY, ...CONTAINERS, ...CREDENTIALS],
  ...inParts(INTERRUPTED_BOOTS, 1),
  ...inParts(ENCRYPTED_NETWORKS, 1),
  CONTROL_PLANE,
  DOCKER_API,
  ...inParts(EXAMPLES, 1),
  ...inParts([...SMOKE, WORKFLOW, ...TEAM], 1),
  STOCK,
  NODE_VOLUMES,
  HOSTS,
  ...inParts(LOST_HOSTS, 1),
  ...inParts(ENGINES, 1),
  COMMANDS.map(inLongGate),
  ROTATIONS,
  CLOUD_INITS,
  ...inParts(BACKUPS, 1),
  HOST_FIREWALLS,
  SECRETS,
  PREPARED_IMAGE.map(inLongGate),
  DESTROY,
  [inLongGate(LEFTOVERS)],
  [DELETION_PROTECTION],
  [PROTECTED_REMOVAL],
  FIRST_BOOTS,
  PLANES,
  LIFETIME,
];
