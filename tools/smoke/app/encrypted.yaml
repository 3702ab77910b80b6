# The stack with which `npm run smoke` sends a file between its two nodes, through an encrypted network.
services:
  sender:
    build: web
    command: [sh, -c, seq 1000000 >/tmp/file && exec httpd -f -p 80 -h /tmp]
    tmpfs: /tmp
    deploy: { endpoint_mode: dnsrr, placement: { constraints: [node.role == worker] } }

  receiver:
    build: web
    deploy: { endpoint_mode: dnsrr, placement: { constraints: [node.role == manager] } }

networks:
  default:
    driver_opts: { encrypted: "" }
