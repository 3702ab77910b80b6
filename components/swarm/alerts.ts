import * as pulumi from "@pulumi/pulumi";

import type { Reader } from "../common/reader";

/**
 * Alerts through a heartbeat URL. Each minute, one manager reports success or the problems that it has found.
 * @change applied
 */
export interface AlertOptions {
  /** The ping URL of a check at Healthchecks, or at a service that also takes failures at `URL/fail`. Secret. */
  readonly url: pulumi.Input<string>;
}

/** Validates `alerts`, and returns its URL as a secret. */
export function resolveAlerts(reader: Reader, { url }: AlertOptions): pulumi.Output<string> {
  return pulumi.secret(
    reader.read("alerts.url", url, (text, report) => {
      if (!/^https?:\/\/[\w.:[\]-]+(\/[!-~]*)?$/.test(text.trim()))
        report("is not a ping URL such as `https://hc-ping.com/UUID`");
      else if (/\/checks\/[\da-f-]{36}\/details\b|\/projects\/[\da-f-]{36}\/checks\b/.test(text))
        report(
          "is a page of the dashboard: copy the ping URL from that page, such as `https://hc-ping.com/UUID`",
        );
      else if (/\/(fail|start|log)\/?$/.test(text.trim()))
        report("must be the plain ping URL: remove the last part of its path");
      return text.trim().replace(/\/+$/, "");
    }),
  );
}
