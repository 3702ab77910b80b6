/** The components and settings that all API routes share. */
import type { IncomingMessage, ServerResponse } from "node:http";

import type { TypeBoxTypeProvider } from "@fastify/type-provider-typebox";
import type { FastifyBaseLogger, FastifyInstance, FastifyRequest, RawServerDefault } from "fastify";

import type { Hosts } from "../hosts/hosts";
import type { Actions } from "./actions";
import type { AddressPools } from "./address-pools";
import type { Balancers } from "./balancers/balancers";
import type { Behaviour } from "./behaviour";
import type { Faults } from "./faults";
import type { FirewallSync } from "./firewall-sync";
import type { Lanes } from "./lanes";
import type { Machines } from "./machines";
import type { RequestLog } from "./request-log";
import type { Settings } from "./settings";
import type { Store } from "./store";

/** The Fastify server. The TypeBox schema of a route gives its requests their types. */
export type App = FastifyInstance<
  RawServerDefault,
  IncomingMessage,
  ServerResponse,
  FastifyBaseLogger,
  TypeBoxTypeProvider
>;

/** The components of the lab's API server, which are passed to every route. */
export interface Context {
  readonly settings: Settings;
  readonly store: Store;
  readonly hosts: Hosts;
  readonly lanes: Lanes;
  readonly actions: Actions;
  readonly firewalls: FirewallSync;
  readonly machines: Machines;
  readonly balancers: Balancers;
  readonly addresses: AddressPools;
  readonly behaviour: Behaviour;
  readonly faults: Faults;
  readonly requests: RequestLog;
}

/** Returns the scheme and authority that a request was sent to, for the links in its response. */
export function baseOf(request: Pick<FastifyRequest, "protocol" | "host">): string {
  return `${request.protocol}://${request.host}`;
}
