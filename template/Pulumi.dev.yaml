config:
  ${PROJECT}:region: fra1
  ${PROJECT}:managers: { count: 1, size: s-1vcpu-2gb, image: debian-13-x64 }
  ${PROJECT}:firewall: { publish: [80/tcp] }
  ${PROJECT}:stacks:
    app: { compose: ../compose.yaml }
  # For HTTPS, remove `publish`, give a service `x-ports`, and add:
  # ${PROJECT}:ingress: { domain: example.com, loadBalancer: false }
