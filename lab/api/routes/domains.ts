/** The API routes for domains and their DNS records: `/v2/domains`. */
import { isIPv4 } from "node:net";

import { type Static, Type } from "@fastify/type-provider-typebox";

import { timestamp } from "../actions";
import type { App, Context } from "../context";
import type { DomainRecord, NameRecord } from "../domains/record";
import { existing, unprocessable } from "../errors";
import { PageQuery, paginate } from "../paging";
import { assignment } from "../projects";
import type { Shape } from "../shapes";

const DOMAIN = /^(?=.{4,253}$)([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z0-9-]*[a-z][a-z0-9-]*$/;
const NAME = /^(@|(\*|[a-z0-9_-]{1,63})(\.[a-z0-9_-]{1,63})*)$/i;

const RecordBody = Type.Object({
  type: Type.Optional(Type.String()),
  name: Type.Optional(Type.String()),
  data: Type.Optional(Type.String()),
  ttl: Type.Optional(Type.Integer({ minimum: 30 })),
});

/** Serves domains (create, list, get, delete) and their A records (create, list, get, change, delete). */
export function domainRoutes(app: App, { store }: Context): void {
  const params = Type.Object({ domain: Type.String() });
  const find = (name: string): DomainRecord => existing(store.domains.get(name.toLowerCase()));

  const CreateBody = Type.Object({ name: Type.String() });
  app.post("/v2/domains", { schema: { body: CreateBody } }, (request, reply) => {
    const id = request.body.name.toLowerCase();
    if (!DOMAIN.test(id)) throw unprocessable("Name is not a valid domain name");
    if (store.domains.get(id) !== undefined) throw unprocessable("Name already exists");
    const domain: DomainRecord = { id, records: [], project: assignment(store), createdAt: timestamp() };
    store.domains.put(domain);
    store.changed();
    return reply.code(201).send({ domain: domainShape(domain) });
  });

  app.get("/v2/domains", { schema: { querystring: PageQuery } }, request =>
    paginate(request, "domains", store.domains.all(), domainShape),
  );

  app.get("/v2/domains/:domain", { schema: { params } }, request => ({
    domain: domainShape(find(request.params.domain)),
  }));

  app.delete("/v2/domains/:domain", { schema: { params } }, (request, reply) => {
    store.domains.delete(find(request.params.domain).id);
    store.changed();
    return reply.code(204).send();
  });

  const records = "/v2/domains/:domain/records";
  app.post(records, { schema: { params, body: RecordBody } }, (request, reply) => {
    const domain = find(request.params.domain);
    const record: NameRecord = { id: store.newId(), ...readRecord(request.body) };
    domain.records.push(record);
    store.changed();
    return reply.code(201).send({ domain_record: recordShape(record) });
  });

  app.get(records, { schema: { params, querystring: PageQuery } }, request =>
    paginate(request, "domain_records", find(request.params.domain).records, recordShape),
  );

  const recordParams = Type.Object({ domain: Type.String(), id: Type.Integer() });
  const findRecord = ({ domain, id }: Static<typeof recordParams>): NameRecord =>
    existing(find(domain).records.find(candidate => candidate.id === id));
  app.get(`${records}/:id`, { schema: { params: recordParams } }, request => ({
    domain_record: recordShape(findRecord(request.params)),
  }));

  app.put(`${records}/:id`, { schema: { params: recordParams, body: RecordBody } }, request => {
    const record = findRecord(request.params);
    Object.assign(record, readRecord({ ...record, ...request.body }));
    store.changed();
    return { domain_record: recordShape(record) };
  });

  app.delete(`${records}/:id`, { schema: { params: recordParams } }, (request, reply) => {
    const record = findRecord(request.params);
    const domain = find(request.params.domain);
    domain.records = domain.records.filter(other => other !== record);
    store.changed();
    return reply.code(204).send();
  });
}

/** Validates the DNS record in a request. @throws 422 if it is invalid, or not an A record. */
function readRecord({
  type = "",
  name = "",
  data = "",
  ttl = 1800,
}: Static<typeof RecordBody>): Omit<NameRecord, "id"> {
  if (type !== "A") throw unprocessable(`The lab does not support DNS records of type ${type}.`);
  if (!NAME.test(name)) throw unprocessable("Name is not valid");
  if (!isIPv4(data)) throw unprocessable("IP address did not match IPv4 format");
  return { type, name, data, ttl };
}

const domainShape = ({ id }: DomainRecord): Shape => ({ name: id, ttl: 1800, zone_file: null });

function recordShape(record: NameRecord) {
  return { ...record, priority: null, port: null, weight: null, flags: null, tag: null };
}
