/**
 * Handling that all API requests share: the bearer token, rate limits and their headers, DigitalOcean's error format,
 * request ids, and injected failures. The state is saved before any response is sent.
 */
import type { FastifyError, FastifyReply, FastifyRequest } from "fastify";

import { messageOf } from "../engine/errors";
import type { App, Context } from "./context";
import { ApiError, errorId } from "./errors";
import type { Fault } from "./faults";
import type { RateLimit } from "./rate-limit";
import type { Shape } from "./shapes";

export interface ProtocolOptions {
  readonly rate: RateLimit;
  readonly log: (line: string) => void;
}

/** Returns whether a path is one of the lab's control routes, which need no token and are not rate limited. */
function isLabPath(url: string): boolean {
  return url.startsWith("/lab/");
}

function errorBody(status: number, message: string, requestId: string): Shape {
  return { id: errorId(status), message, request_id: requestId };
}

/** Installs the hooks and handlers. Call it before you add any route. */
export function installProtocol(app: App, context: Context, options: ProtocolOptions): void {
  const { rate, log } = options;
  /** The injected failures that replace the responses of requests which are still executed. */
  const lateFaults = new WeakMap<FastifyRequest, Fault>();

  acceptEmptyJson(app);

  app.addHook("onRequest", async (request, reply) => {
    void reply.header("x-request-id", request.id);
    if (isLabPath(request.url)) return;
    const state = rate.take();
    void reply.headers({
      "ratelimit-limit": state.limit,
      "ratelimit-remaining": state.remaining,
      "ratelimit-reset": state.reset,
    });
    const [, token] = /^Bearer +(\S+)$/i.exec(request.headers.authorization ?? "") ?? [];
    if (token === undefined || context.behaviour.current.expiredTokens.includes(token)) {
      throw new ApiError(401, "Unable to authenticate you");
    }
    if (state.retryAfter !== undefined) {
      void reply.header("retry-after", state.retryAfter);
      throw new ApiError(429, "API rate limit exceeded.");
    }
    const fault = context.faults.hit(request.method, request.url);
    if (fault?.executed) lateFaults.set(request, fault);
    else if (fault !== undefined) throw new ApiError(fault.status, fault.message);
    await context.behaviour.pause(context.behaviour.current.responseMs);
  });

  app.addHook("onSend", async (request, reply, payload) => {
    // Save the state before responding, so that a crash cannot lose a change that was confirmed to the client.
    await context.store.flush();

    const fault = lateFaults.get(request);
    if (fault === undefined) return payload;
    void reply.code(fault.status).type("application/json");
    return JSON.stringify(errorBody(fault.status, fault.message, request.id));
  });

  app.addHook("onResponse", (request, reply, done) => {
    if (!isLabPath(request.url)) {
      context.requests.add({
        time: new Date().toISOString(),
        method: request.method,
        path: request.url,
        status: reply.statusCode,
        ms: Math.round(reply.elapsedTime),
      });
    }
    done();
  });

  app.setErrorHandler<FastifyError | ApiError>((error, request, reply) => {
    const status = responseStatus(error);
    if (status >= 500 && !(error instanceof ApiError)) {
      log(`${request.method} ${request.url} failed: ${messageOf(error)}`);
    }
    return sendError(
      request,
      reply,
      status,
      status === 404 && !(error instanceof ApiError) ? NOT_FOUND : error.message,
    );
  });
  app.setNotFoundHandler((request, reply) => sendError(request, reply, 404, NOT_FOUND));
}

const NOT_FOUND = "The resource you were accessing could not be found.";

function sendError(request: FastifyRequest, reply: FastifyReply, status: number, message: string) {
  return reply.code(status).send(errorBody(status, message, request.id));
}

function responseStatus(error: FastifyError | ApiError): number {
  if (error instanceof ApiError) return error.status;
  if (error.validation !== undefined) {
    // An invalid id in the path cannot match any resource, so it gives 404. A body that violates the schema gives 422.
    if (error.validationContext === "params") return 404;
    return error.validationContext === "body" ? 422 : 400;
  }
  return error.statusCode !== undefined && error.statusCode >= 400 ? error.statusCode : 500;
}

/**
 * Accepts requests with `Content-Type: application/json` but no body. The DigitalOcean provider sends these, mostly with
 * DELETE.
 */
function acceptEmptyJson(app: App): void {
  const parse = app.getDefaultJsonParser("error", "error");
  app.removeContentTypeParser("application/json");
  app.addContentTypeParser("application/json", { parseAs: "string" }, (request, body: string, done) => {
    if (body === "") done(null, undefined);
    else void parse(request, body, done);
  });
}
