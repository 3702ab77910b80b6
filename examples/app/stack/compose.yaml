services:
  web:
    image: ${IMAGE:-busybox:1.37}
    command: ["httpd", "-f", "-p", "80", "-h", "/www", "-c", "/run/secrets/httpd.conf"]
    configs:
      - { source: page, target: /www/index.html }
      - { source: page, target: /www/private/index.html }
    secrets: [{ source: passwords, target: httpd.conf }]
    # With a health check, a rolling update waits until each new task responds, not just until its process has started.
    healthcheck: { test: [CMD, wget, -q, -O, /dev/null, "http://localhost/"], interval: 2s, timeout: 10s }
    ports: ["80:80"]
    deploy:
      replicas: 2
      # Updates one task at a time, and rolls all tasks back if a new task fails within 10 s. Without the delay, Swarm may
      # update the next task before it notices the failure.
      update_config: { delay: 5s, monitor: 10s, failure_action: rollback }

configs:
  page: { file: index.html }

secrets:
  passwords: { file: httpd.conf }
