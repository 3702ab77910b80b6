# A small cluster that survives the loss of a manager. Before the first `pulumi up`, run:
#   pulumi config set --secret digitalocean:token
#   pulumi config set --path 'firewall.sshFrom[0]' YOUR.OWN.ADDRESS/32
config:
  digitalocean-swarm:region: fra1
  digitalocean-swarm:managers:
    count: 3
    size: s-1vcpu-2gb
    image: debian-13-x64
  digitalocean-swarm:workers:
    worker:
      count: 2
      size: s-1vcpu-2gb
      image: debian-13-x64
  digitalocean-swarm:firewall:
    publish:
      - 80/tcp
      - 443/tcp
