name: swarm-yaml
description: A Docker Swarm on DigitalOcean, in YAML
runtime: yaml
config:
  # The CIDR range that may connect over SSH, such as 203.0.113.7/32 for a single address.
  sshFrom:
    type: string
  region:
    type: string
    default: fra1
resources:
  swarm:
    type: digitalocean-swarm:SwarmCluster
    properties:
      region: ${region}
      managers:
        count: 1
        image: debian-13-x64
      workers:
        web:
          count: 1
          image: debian-13-x64
          labels:
            tier: web
      firewall:
        sshFrom:
          - ${sshFrom}
        publish:
          - 80/tcp
  hello:
    type: digitalocean-swarm:SwarmStack
    properties:
      cluster: ${swarm.access}
      compose: ../hello/compose.yaml
      variables:
        GREETING: Hello from YAML
outputs:
  services: ${hello.services}
  clusterId: ${swarm.clusterId}
  managers: ${swarm.managers}
  workers: ${swarm.workers}
  controlEndpoint: ${swarm.controlEndpoint}
  workerToken: ${swarm.workerToken}
  managerToken: ${swarm.managerToken}
  sshUser: ${swarm.sshUser}
  sshPort: ${swarm.sshPort}
  sshPrivateKey: ${swarm.sshPrivateKey}
  sshHostKey: ${swarm.sshHostKey}
  dockerHost: ${swarm.dockerHost}
  tag: ${swarm.tag}
  firewallId: ${swarm.firewallId}
  openPorts: ${swarm.openPorts}
  vpcId: ${swarm.vpcId}
  vpcRange: ${swarm.vpcRange}
  sshProxy: ${swarm.sshProxy}
  unlockKey: ${swarm.unlockKey}
  dockerApi: ${swarm.dockerApi}
