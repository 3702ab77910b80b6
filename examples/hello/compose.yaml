# A page on every node. The demo deploys it, and so do the examples in YAML and Python.
services:
  web:
    image: ${IMAGE:-busybox:1.37}
    command: [httpd, -f, -p, "80", -h, /www]
    # httpd does not end on SIGTERM.
    stop_signal: SIGKILL
    configs: [{ source: page, target: /www/index.html }]
    ports: ["80:80"]
    deploy: { mode: global }

configs:
  page:
    content: ${GREETING:-Hello from your swarm}
