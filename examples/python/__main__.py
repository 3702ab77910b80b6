"""A Docker Swarm on DigitalOcean."""

import pulumi
import pulumi_digitalocean_swarm as digitalocean_swarm

config = pulumi.Config()

swarm = digitalocean_swarm.SwarmCluster(
    "swarm",
    region=config.get("region") or "fra1",
    managers={"count": 1, "image": "debian-13-x64"},
    workers={"web": {"count": 1, "image": "debian-13-x64", "labels": {"tier": "web"}}},
    firewall={"ssh_from": [config.require("sshFrom")], "publish": ["80/tcp"]},
)

hello = digitalocean_swarm.SwarmStack(
    "hello",
    cluster=swarm.access,
    compose="../hello/compose.yaml",
    variables={"GREETING": "Hello from Python"},
)

pulumi.export("services", hello.services)
pulumi.export("clusterId", swarm.cluster_id)
pulumi.export("managers", swarm.managers)
pulumi.export("workers", swarm.workers)
pulumi.export("controlEndpoint", swarm.control_endpoint)
pulumi.export("workerToken", swarm.worker_token)
pulumi.export("managerToken", swarm.manager_token)
pulumi.export("sshUser", swarm.ssh_user)
pulumi.export("sshPort", swarm.ssh_port)
pulumi.export("sshPrivateKey", swarm.ssh_private_key)
pulumi.export("sshHostKey", swarm.ssh_host_key)
pulumi.export("dockerHost", swarm.docker_host)
pulumi.export("tag", swarm.tag)
pulumi.export("firewallId", swarm.firewall_id)
pulumi.export("openPorts", swarm.open_ports)
pulumi.export("vpcId", swarm.vpc_id)
pulumi.export("vpcRange", swarm.vpc_range)
pulumi.export("sshProxy", swarm.ssh_proxy)
pulumi.export("unlockKey", swarm.unlock_key)
pulumi.export("dockerApi", swarm.docker_api)
