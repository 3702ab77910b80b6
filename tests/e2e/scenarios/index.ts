import { SHORT_GATE } from "../gate/gate";
import { inLongGate, type Scenario } from "../scenario";
import { ACCESS } from "./access";
import { ACCOUNT } from "./account";
import { ADVICE } from "./advice";
import { BACKUPS } from "./backups";
import { BLOCK_DATA } from "./block-data";
import { BUILD_CONTEXTS } from "./build-contexts";
import { CHANGES } from "./changes";
import { CHANGING_COMMANDS, COMMANDS } from "./commands";
import { CONSOLE } from "./console";
import { DATA } from "./data";
import { DELETION_PROTECTION, PROTECTED_REMOVAL } from "./deletion-protection";
import { DEPLOY } from "./deploy";
import { DESTROY } from "./destroy";
import { DEVELOPMENT_FILES } from "./development-files";
import { SURVIVED } from "./disasters";
import { DOCS } from "./docs";
import { RANDOM_EDITS } from "./edits";
import { ENGINES } from "./engines";
import { ERRORS } from "./errors";
import { EXAMPLES } from "./examples";
import { FAULTS } from "./faults";
import { FIRST_EXAMPLE } from "./first-example";
import { FIRST_HOUR } from "./first-hour";
import { FIRST_SHOP } from "./first-shop";
import { FIXED_SETTINGS } from "./fixed-settings";
import { FORMS } from "./forms";
import { FORWARD } from "./forward";
import { GROWTH } from "./growth";
import { GUIDES } from "./guides";
import { HOST_FIREWALLS } from "./host-firewalls";
import { CLOUD_INITS, HOSTS } from "./hosts";
import { IMAGE_CLEANUP } from "./image-cleanup";
import { IMAGE_STORE } from "./image-store";
import { INGRESS_SCENARIOS } from "./ingress";
import { STRUCK } from "./injected";
import { INSTALLED } from "./installed";
import { FIRST_BOOTS, INTERRUPTED_BOOTS } from "./interrupted-boots";
import { ISOLATION } from "./isolation";
import { KILLS } from "./kills";
import { LAST_STATE } from "./last-state";
import { LEDGERS } from "./ledgers";
import { LEFTOVERS } from "./leftovers";
import { LIFECYCLE_RULES } from "./lifecycle-rules";
import { LIKE_COMPOSE } from "./like-compose";
import { LOCAL_PATHS } from "./local-paths";
import { LOGS } from "./logs";
import { LOST_HOSTS } from "./lost-hosts";
import { MESH } from "./mesh";
import { NEW_DROPLETS } from "./new-droplets";
import { NODE_VOLUMES } from "./node-volumes";
import { ONE_RUN } from "./one-run";
import { ORDINARY_RELEASES } from "./ordinary-releases";
import { PLANS } from "./plans";
import { POOLS } from "./pools";
import { PREPARED_IMAGE } from "./prepared-image";
import { PROJECTS } from "./projects";
import { REAL_API } from "./real-api";
import { RECONCILE } from "./reconcile";
import { RECOVERY } from "./recovery";
import { RELEASE_FAILURES } from "./release-failures";
import { RELEASE_ORDER } from "./release-order";
import { RELEASE_VISITORS } from "./release-visitors";
import { RELEASES } from "./releases";
import { ROLLBACK } from "./rollback";
import { ROLLOUTS } from "./rollouts";
import { ROOM_AND_DRAINS } from "./room-and-drains";
import { ROTATIONS } from "./rotations";
import { RULES_IN_PULUMI } from "./rules-in-pulumi";
import { SECURITY } from "./security";
import { CONTAINERS } from "./security-containers";
import { CONTROL_PLANE } from "./security-control-plane";
import { CREDENTIALS } from "./security-credentials";
import { DOCKER_API } from "./security-docker-api";
import { LIFETIME } from "./security-lifetime";
import { PLANES } from "./security-planes";
import { SECRETS } from "./security-secrets";
import { SITE } from "./site";
import { SMOKE } from "./smoke";
import { SPECS } from "./specs";
import { SPREAD } from "./spread";
import { STACK_CHANGES } from "./stack-changes";
import { STACKS } from "./stacks";
import { STATUS } from "./status";
import { STOCK } from "./stock";
import { TEAM } from "./team";
import { TRUTHFUL_ALERTS } from "./truthful-alerts";
import { UNATTENDED } from "./unattended";
import { UPGRADE } from "./upgrade";
import { UPGRADE_RELEASES } from "./upgrade-releases";
import { VOLUME_BACKUPS } from "./volume-backups";
import { VOLUME_COMMANDS } from "./volume-commands";
import { VOLUME_DOUBTS } from "./volume-doubts";
import { DUMPS } from "./volume-dumps";
import { VOLUME_RESTORES } from "./volume-restores";
import { VOLUME_RULES } from "./volume-rules";
import { VOLUME_SNAPSHOTS } from "./volume-snapshots";
import { WALKS } from "./walks";
import { WORKFLOW } from "./workflow";
import { WORSE_OFF } from "./worse-off";
import { WRITTEN_FILES } from "./written-files";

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
  [
    RANDOM_EDITS,
    inLongGate(FORWARD),
    ...[RELEASE_ORDER, RELEASE_FAILURES, ...VOLUME_RULES, ...LIFECYCLE_RULES].map(inLongGate),
    ...ROOM_AND_DRAINS,
    SPREAD,
    ...RULES_IN_PULUMI,
  ],
  ...inParts([...GUIDES, ...FIRST_EXAMPLE, ...DEVELOPMENT_FILES, ...DOCS], 1),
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
  ...inParts([RELEASE_VISITORS, ORDINARY_RELEASES, ...RELEASES], 1),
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
  ...inParts(SURVIVED, 1),
  WALKS,
  ACCOUNT,
  ...inParts(REAL_API, 1),
  ...inParts(ACCESS, 1),
  PROJECTS,
  INSTALLED,
  [DEPLOY],
  [ONE_RUN],
  ...inParts(ROLLOUTS, 1),
  RECONCILE,
  KILLS,
  [...SECURITY, ...CONTAINERS, ...CREDENTIALS],
  ...inParts(INTERRUPTED_BOOTS, 1),
  CONTROL_PLANE,
  DOCKER_API,
  ...inParts(EXAMPLES, 1),
  ...inParts([...SMOKE, WORKFLOW, ...TEAM], 1),
  STOCK,
  NODE_VOLUMES,
  HOSTS,
  ...inParts(LOST_HOSTS, 1),
  ...inParts(ENGINES, 1),
  COMMANDS,
  ROTATIONS,
  CLOUD_INITS,
  CHANGING_COMMANDS,
  ...inParts(BACKUPS, 1),
  HOST_FIREWALLS,
  SECRETS,
  PREPARED_IMAGE,
  DESTROY,
  [LEFTOVERS],
  [DELETION_PROTECTION],
  [PROTECTED_REMOVAL],
  FIRST_BOOTS,
  PLANES,
  LIFETIME,
];
