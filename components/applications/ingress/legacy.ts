/** LEGACY: up to version 0.13.0, the load balancer's health check shared the entry point of the sites. */
import { balancerWithoutProxyProtocol } from "../../last-state/ingress";
import { historyOf } from "../../last-state/stacks";
import { hasCommand } from "../stack/preview/snapshot";
import { type ProxySettings, traefikSettings } from "./traefik";

/**
 * Returns the settings with the shared entry point if the proxy has to keep it.
 *
 * A new entry point restarts the proxy, which interrupts the sites of a single manager. So a running proxy gets that entry
 * point with the next change of its flags, which restarts the proxy anyway.
 *
 * @param stack - The name of the proxy's stack in the swarm.
 */
export async function withFormerCheck(
  ingress: string,
  stack: string,
  settings: ProxySettings,
): Promise<ProxySettings> {
  if ("node" in settings.form) return settings;

  const history = await historyOf(ingress, stack);
  const isRunning = (candidate: ProxySettings) =>
    hasCommand(history, "traefik", traefikSettings(candidate).flags);
  if (isRunning(settings)) return settings;

  const former = { ...settings, form: { ...settings.form, sharesEntryPoint: true } };
  // Without the PROXY protocol, all visitors have the load balancer's address, and would be taken for the health check.
  return isRunning(former) || (await balancerWithoutProxyProtocol(ingress)) ? former : settings;
}
