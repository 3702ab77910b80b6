/**
 * Stands in for the CLI in a process of Pulumi's own runner, which loads it by `--require`. Resources are registered with mocks.
 * A log message is printed when the engine would receive it, which is never in the turn of the event loop that logs it.
 */
import * as pulumi from "@pulumi/pulumi";
import { EngineClient } from "@pulumi/pulumi/proto/engine_grpc_pb";
import type { LogRequest } from "@pulumi/pulumi/proto/engine_pb";

import { accountMocks } from "../mock-cloud";

Object.assign(EngineClient.prototype, {
  log(request: LogRequest, done: () => void) {
    setImmediate(() => {
      const severity = ["debug", "info", "warning", "error"][request.getSeverity()];
      if (severity !== "debug") console.log(`${severity}: ${request.getMessage()}`);
      done();
    });
  },
  setRootResource: (_request: unknown, done: () => void) => done(),
});

void pulumi.runtime.setMocks(
  accountMocks({
    answers: {
      getDomains: () => {
        // The SDK looks in `details` for the engine's message.
        throw Object.assign(new Error(), { details: "403 no scope for domains" });
      },
    },
  }),
  "digitalocean-swarm",
  "test",
  true,
);
