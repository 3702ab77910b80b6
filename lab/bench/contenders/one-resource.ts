/** A baseline with one resource. An unchanged `up` of it measures the start-up time of Pulumi, Node.js and the provider. */
import * as digitalocean from "@pulumi/digitalocean";

new digitalocean.Tag("floor");
