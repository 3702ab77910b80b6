services:
  web:
    image: ${IMAGE:-busybox:1.37}
    command: ["httpd", "-f", "-p", "80", "-h", "/www", "-c", "/run/secrets/httpd.conf"]
    configs:
      - { source: page, target: /www/index.html }
      - { source: page, target: /www/private/index.html }
    secrets: [{ source: passwords, target: httpd.conf }]
    # An update goes on to the next task when this one answers, not when its process is there.
    healthcheck: { test: [CMD, wget, -q, -O, /dev/null, "http://localhost/"], interval: 2s, timeout: 10s }
    ports: ["80:80"]
    deploy:
      replicas: 2
      # One task after the other. One that fails within 10 s brings all of them back to where they were. Without a delay, Swarm
      # may change the next one before it sees that.
      update_config: { delay: 5s, monitor: 10s, failure_action: rollback }

configs:
  page: { file: index.html }

secrets:
  passwords: { file: httpd.conf }
