# Serves a web page on every node. The demo and the YAML and Python examples deploy this file.
services:
  web:
    image: ${IMAGE:-busybox:1.37}
    command: [httpd, -f, -p, "80", -h, /www]
    # BusyBox's httpd does not exit on SIGTERM.
    stop_signal: SIGKILL
    configs: [{ source: page, target: /www/index.html }]
    ports: ["80:80"]
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1/"]
      interval: 5s
    deploy: { mode: global }

configs:
  page:
    content: ${GREETING:-Hello from your swarm}
