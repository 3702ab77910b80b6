/** LEGACY: recognizes the settings whose absence would remove something that runs, in a state that does not list its ignored settings. */
import { markersIn } from "./protection";
import type { LastState } from "./state";

/** Returns whether the state shows that a top-level key of the configuration was set. Knows only some of the keys. */
export function wasSettingInEffect(key: string, state: LastState): boolean {
  switch (key) {
    case "stacks":
      return state.all("SwarmStack").some(({ urn }) => !urn.includes(":SwarmIngress$"));
    case "ingress":
      return state.all("SwarmIngress").length > 0;
    case "workers": {
      const managers = state.all("SwarmCluster").map(({ name }) => `${name}-manager`);
      return state.all("NodePool").some(({ name }) => !managers.includes(name));
    }
    case "deletionProtection":
      return markersIn(state).length > 0;
    case "volumeBackups":
      return state.all("local Command").some(({ name }) => name.endsWith("-volume-backups-settings"));
    default:
      return false;
  }
}
