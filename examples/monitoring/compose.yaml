services:
  prometheus:
    image: prom/prometheus:v3.13.5
    command:
      - --config.file=/etc/prometheus/prometheus.yaml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=30d
      - --web.console.templates=/etc/prometheus/consoles
    # Prometheus needs root to discover the swarm's nodes through the Docker socket.
    user: root
    configs:
      - { source: prometheus, target: /etc/prometheus/prometheus.yaml }
      - { source: dashboard, target: /etc/prometheus/consoles/swarm.html }
    ports:
      # Published on this node only, for an SSH tunnel. The firewall blocks the port from outside.
      - { target: 9090, published: 9090, mode: host }
    volumes:
      - { type: bind, source: /var/run/docker.sock, target: /var/run/docker.sock, read_only: true }
      - { type: volume, source: data, target: /prometheus }
    networks: [metrics]
    deploy:
      placement:
        constraints: [node.role == manager]
      update_config: { order: stop-first }

  node-exporter:
    image: prom/node-exporter:v1.9.1
    command: ["--path.rootfs=/host"]
    volumes:
      - { type: bind, source: /, target: /host, read_only: true }
    networks: [metrics]
    # Runs one exporter on every node, including nodes that are added later.
    deploy: { mode: global }

configs:
  prometheus: { file: prometheus.yaml }
  dashboard: { file: swarm.html }

networks:
  metrics:
    driver: overlay

volumes:
  data:
