/** Small applications whose names say nothing about them, for comparing a release with the one before it. */
import * as assert from "node:assert/strict";

import type { DirectStack } from "../clients/direct-stack";
import { DOMAIN } from "../ingress/app";

/** Returns a script that serves the status in a file on port 8000. */
export const servingFrom = (file: string): string => `
  mkdir -p /site/cgi-bin
  echo '#!/bin/sh
  printf "Status: $(cat ${file}) X\\r\\n\\r\\n"' >/site/cgi-bin/index.cgi
  chmod +x /site/cgi-bin/index.cgi; exec httpd -f -p 8000 -h /site`;

/** Returns a script that serves a status, which a test can change in /status. */
export const serving = (status: number): string => `echo ${status} >/status ${servingFrom("/status")}`;

/** Returns a script that serves the status of another service's port 8000, or 502. */
export const forwardingTo = (host: string): string => `
  mkdir -p /site/cgi-bin
  echo '#!/bin/sh
  status=$(wget -S -T 3 -O /dev/null ${host}:8000 2>&1 | grep -om1 "HTTP/... ..." | cut -c10-)
  printf "Status: \${status:-502} X\\r\\nServer: front\\r\\n\\r\\n"' >/site/cgi-bin/index.cgi
  chmod +x /site/cgi-bin/index.cgi; exec httpd -f -p 8000 -h /site`;

/** Returns the part of a service that gives it the stack's URL. */
export const routed = ({ name }: DirectStack) => ({ "x-ports": [`${name}.${DOMAIN}:8000/https`] });

/** Returns a time limit in which a few tasks start, also on a busy machine. Some cases wait for all of it. */
export const limit = ({ world }: DirectStack) => ({ seconds: 30 + 15 * world.labs });

/** Asserts the status that a service gives on its port 8000. */
export async function assertStatus(stack: DirectStack, service: string, status: number): Promise<void> {
  assert.match(
    await stack.exec(service, "wget -SO- 127.0.0.1:8000 2>&1 || true"),
    new RegExp(`HTTP/... ${status}`),
  );
}

/** The input of a deployment with `readinessCheck`. */
export const READY = { readiness_check: true };
