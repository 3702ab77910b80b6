config:
  region: fra1
  managers: { count: 1, size: s-1vcpu-2gb, image: debian-13-x64 }
  firewall: { publish: [80/tcp] }
  stacks:
    app: { compose: ../compose.yaml }
  # For HTTPS, remove `publish`, give a service `x-ports`, and add:
  # ingress: { domain: example.com, loadBalancer: false }
