# A five-node cluster for the lab, the local simulation of DigitalOcean. Run `npm run lab -- up`, then
# `pulumi up --stack lab`. The lab accepts any API token, so nothing in this file is secret.
config:
  digitalocean:apiEndpoint: http://127.0.0.1:8780
  digitalocean:token: lab
  digitalocean-swarm:region: fra1
  digitalocean-swarm:managers:
    count: 3
    image: ubuntu-24-04-x64 # In the lab, this image has Docker already.
  digitalocean-swarm:workers:
    worker:
      count: 2
      image: ubuntu-24-04-x64
      labels:
        tier: web
  digitalocean-swarm:firewall:
    sshFrom:
      - 198.18.0.0/15
    publish:
      - 80/tcp
      - 443/tcp
