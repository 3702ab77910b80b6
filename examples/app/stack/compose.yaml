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
    ports:
      # On the node itself: a published port of every node needs the routing mesh.
      - { target: 80, published: 80, mode: host }
    deploy:
      replicas: 2
      placement:
        max_replicas_per_node: 1
      # One task after the other. One that fails within 10 s brings all of them back to where they were. Without a delay, Swarm
      # may change the next one before it sees that.
      update_config: { order: stop-first, delay: 5s, monitor: 10s, failure_action: rollback }

configs:
  page: { file: index.html }

secrets:
  passwords: { file: httpd.conf }
