/** A program with one resource. An `up` without changes shows the start-up time of Pulumi, Node.js and the provider. */
import * as digitalocean from "@pulumi/digitalocean";

new digitalocean.Tag("floor");
