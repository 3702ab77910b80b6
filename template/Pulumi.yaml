name: ${PROJECT}
description: ${DESCRIPTION}
requiredPulumiVersion: ">=3.208.0"
runtime:
  name: nodejs
  options:
    packagemanager: npm
template:
  description: A Docker Swarm on DigitalOcean
  config:
    digitalocean:token:
      description: A DigitalOcean API token with read and write access
      secret: true
    sshFrom:
      description: The CIDR range that may connect over SSH, such as 203.0.113.7/32 for a single address
    region:
      description: The DigitalOcean region of the droplets
      default: fra1
