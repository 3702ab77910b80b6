/**
 * A Pulumi program with one resource, used as a baseline. When nothing has changed, the duration of its `pulumi up` is just
 * the start-up time of Pulumi, Node.js and the provider.
 */
import * as digitalocean from "@pulumi/digitalocean";

new digitalocean.Tag("floor");
