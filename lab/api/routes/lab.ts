/**
 * `/lab`: the lab's control routes, which DigitalOcean does not have. They need no token, return no secrets, and are not
 * rate limited.
 *
 * - `POST /lab/faults` injects a failure: `{method, path, status, times?, message?, after?, executed?}`, see `faults.ts`.
 * - `DELETE /lab/faults` removes all injected failures.
 * - `POST /lab/behaviour` makes the lab slower or less reliable, see `behaviour.ts`. `DELETE` restores the defaults.
 * - `GET /lab/requests?count=` returns the most recent requests, oldest first.
 * - `GET /lab/status` lists the account's resources.
 * - `GET /lab/addresses?count=` returns the addresses that will be allocated next.
 * - `POST /lab/seed` creates or restores resources that simulate another user of the account, see `seed.ts`.
 * - `GET /lab/seed` lists the seeded resources that were deleted or changed. `DELETE /lab/seed` resets the account.
 */
import { Type } from "@fastify/type-provider-typebox";

import { PUBLIC_POOL, type Source, takenAddresses } from "../address-pools";
import { ASSIGNMENT_FAILURES } from "../behaviour";
import type { App, Context } from "../context";
import type { SeededKind } from "../records";
import { seed } from "../seed";
import { emptyAccount, isSeeded, touched } from "../seeded";
import type { Shape } from "../shapes";
import { reservedSource } from "./reserved-ips";

const FaultBody = Type.Object({
  method: Type.String(),
  path: Type.String(),
  status: Type.Integer({ minimum: 400, maximum: 599 }),
  times: Type.Optional(Type.Integer({ minimum: 1 })),
  message: Type.Optional(Type.String()),
  after: Type.Optional(Type.Integer({ minimum: 0 })),
  executed: Type.Optional(Type.Boolean()),
});

const Milliseconds = Type.Integer({ minimum: 0, maximum: 3_600_000 });
const BehaviourBody = Type.Partial(
  Type.Object({
    expiredTokens: Type.Array(Type.String()),
    responseMs: Milliseconds,
    actionMs: Milliseconds,
    creationMs: Type.Array(Milliseconds),
    removalMs: Milliseconds,
    membersMs: Milliseconds,
    dropletLimit: Type.Integer({ minimum: 0 }),
    reuseAddresses: Type.Boolean(),
    snapshotGapMs: Milliseconds,
    certificateMs: Milliseconds,
    certificatesFail: Type.Boolean(),
    undelegated: Type.Array(Type.String()),
    reservedIpLagMs: Milliseconds,
    addressLagMs: Milliseconds,
    releaseLagMs: Milliseconds,
    keyLagMs: Milliseconds,
    newKeyLagMs: Milliseconds,
    newResourceLagMs: Milliseconds,
    dropletsVanish: Type.Boolean(),
    balancersFail: Type.Boolean(),
    assignmentFailures: Type.Array(Type.Enum(ASSIGNMENT_FAILURES)),
  }),
  { additionalProperties: false },
);

/** Serves the control routes under `/lab`, which tests use to inspect the lab and to inject failures. */
export function labRoutes(app: App, context: Context): void {
  const { faults, requests, behaviour, firewalls, store } = context;

  app.post("/lab/faults", { schema: { body: FaultBody } }, (request, reply) => {
    faults.add(request.body);
    return reply.code(201).send({ faults: faults.size });
  });

  app.delete("/lab/faults", (_request, reply) => {
    faults.clear();
    return reply.code(204).send();
  });

  app.post("/lab/behaviour", { schema: { body: BehaviourBody } }, request => {
    behaviour.change(request.body);
    if (request.body.certificatesFail) {
      for (const certificate of store.certificates.all()) certificate.hasFailed = true;
      store.changed();
    }
    return behaviour.current;
  });

  app.delete("/lab/behaviour", (_request, reply) => {
    behaviour.reset();
    return reply.code(204).send();
  });

  app.post("/lab/seed", async (_request, reply) => {
    await context.lanes.run("seed", () => seed(context));
    return reply.code(201).send({ seeded: store.seeded.size });
  });

  app.get("/lab/seed", () => ({ seeded: store.seeded.size, touched: touched(store) }));

  app.delete("/lab/seed", async (_request, reply) => {
    await context.lanes.run("seed", () => emptyAccount(context));
    store.changed();
    firewalls.changed();
    return reply.code(204).send();
  });

  const CountQuery = Type.Object({ count: Type.Optional(Type.Integer({ minimum: 1, maximum: 100 })) });
  app.get("/lab/addresses", { schema: { querystring: CountQuery } }, request =>
    nextAddresses(context, request.query.count ?? 1),
  );

  const RequestsQuery = Type.Object({ count: Type.Optional(Type.Integer({ minimum: 1, maximum: 1000 })) });
  app.get("/lab/requests", { schema: { querystring: RequestsQuery } }, request => ({
    requests: requests.last(request.query.count ?? 1000),
  }));

  app.get("/lab/status", () => status(context));
}

/**
 * Predicts the public addresses of the next `count` droplets, and of the next `count` reserved IPs. Each prediction holds
 * only if nothing else allocates an address in the meantime.
 */
function nextAddresses({ store, settings, addresses }: Context, count: number): Shape {
  const next = (source: Source): string[] => {
    const taken = takenAddresses(store);
    const found: string[] = [];
    for (let i = 0; i < count; i++) {
      const address = addresses.next(source, taken);
      if (address === undefined) break;
      taken.add(address);
      found.push(address);
    }
    return found;
  };
  return {
    public: next({ pool: PUBLIC_POOL, range: settings.publicRange }),
    reserved: next(reservedSource(settings)),
  };
}

/** Lists the account's resources. Clients use `public_range` to check that the expected lab is listening on the port. */
function status({ store, settings }: Context): Shape {
  const named = ({ id, name }: { id: string | number; name: string }) => ({ id, name });
  const listed = (kind: SeededKind) => (resource: { id: string | number; name: string }) => ({
    ...named(resource),
    seeded: isSeeded(store, kind, resource.id),
  });
  return {
    public_range: settings.publicRange,
    droplets: store.droplets.all().map(droplet => ({
      ...listed("droplets")(droplet),
      status: droplet.status,
      deleting: droplet.deleting,
      vpc_uuid: droplet.vpcId,
      size: droplet.size,
      image: droplet.image,
      tags: droplet.tags,
      public_address: droplet.publicAddress,
      private_address: droplet.privateAddress,
    })),
    vpcs: store.vpcs.all().map(vpc => ({ ...listed("vpcs")(vpc), default: vpc.isDefault })),
    firewalls: store.firewalls.all().map(listed("firewalls")),
    reserved_ips: store.reservedIps.all().map(({ ip }) => ({ ip })),
    volumes: store.volumes.all().map(named),
    load_balancers: store.loadBalancers.all().map(listed("loadBalancers")),
    volume_snapshots: store.volumeSnapshots.all().map(named),
    nat_gateways: store.natGateways.all().map(named),
    certificates: store.certificates.all().map(named),
    domains: store.domains.all().map(({ id }) => ({ name: id })),
    snapshots: store.snapshots.all().map(named),
    projects: store.projects.all().map(project => ({ ...named(project), default: project.isDefault })),
    ssh_keys: store.keys.all().map(listed("keys")),
    tags: store.tags.all().map(({ name }) => ({ name, seeded: isSeeded(store, "tags", name) })),
  };
}
