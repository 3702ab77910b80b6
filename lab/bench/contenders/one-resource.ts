/** A program with one resource. Its unchanged `up` shows what Pulumi, Node.js and the provider need to start. */
import * as digitalocean from "@pulumi/digitalocean";

new digitalocean.Tag("floor");
