# An example of each key that components/applications/stack/compose/table.ts accepts, for tests/unit/applications/stack/compose/all-keys.test.ts.
# Choose values that differ from the defaults: the test removes each key, and expects a different result.
x-local-variables: [A]

services:
  kept:
    image: app:1
    hostname: app
    isolation: process
    stop_signal: SIGINT
    stop_grace_period: 3s
    user: app
    working_dir: /app
    init: true
    read_only: true
    stdin_open: true
    tty: true
    cap_add: [NET_ADMIN]
    cap_drop: [MKNOD]
    dns: [127.0.0.2]
    dns_search: [example.test]
    extra_hosts: ["other:127.0.0.3"]
    command: [serve]
    entrypoint: [env]
    environment: { LEVEL: info }
    labels: { team: shop }
    sysctls: { net.core.somaxconn: 100 }
    security_opt: [no-new-privileges]
    ulimits: { nofile: { soft: 1000, hard: 2000 } }
    logging: { driver: local, options: { max-size: 1m } }
    ports: [{ target: 80, published: 8080, protocol: udp, mode: host, host_ip: 0.0.0.0 }]
    healthcheck:
      { test: [CMD, check], retries: 2, interval: 1s, timeout: 2s, start_period: 3s, start_interval: 4s }
    networks:
      private: { aliases: [app], driver_opts: { option: value } }
      renamed: {}
    configs:
      - { source: inline, target: /inline, uid: "1", gid: "2", mode: "0400" }
      - file
      - variable
      - external
      - renamed
    secrets:
      - { source: inline, target: password, uid: "1", gid: "2", mode: "0400" }
      - file
      - variable
      - external
      - renamed
      - plugin
    volumes:
      - { type: volume, source: data, target: /data, read_only: true, volume: { nocopy: true, subpath: app } }
      - { type: bind, source: /srv, target: /srv, bind: { propagation: rslave, create_host_path: false } }
      - { type: tmpfs, target: /cache, tmpfs: { size: 1m, mode: "0700" } }
      - renamed:/renamed
    deploy:
      endpoint_mode: dnsrr
      replicas: 2
      labels: { team: shop }
      update_config: &update
        parallelism: 2
        delay: 1s
        monitor: 2s
        failure_action: pause
        max_failure_ratio: 0.5
        order: start-first
      rollback_config: *update
      resources:
        limits: { cpus: 0.5, memory: 64m, pids: 100 }
        reservations:
          cpus: 0.25
          memory: 32m
          generic_resources: [{ discrete_resource_spec: { kind: gpu, value: 1 } }]
      restart_policy: { condition: on-failure, max_attempts: 2, delay: 1s, window: 1m }
      placement:
        constraints: [node.role == worker]
        preferences: [{ spread: node.labels.zone }]
        max_replicas_per_node: 1

  global:
    image: app:1
    healthcheck: { disable: true }
    deploy: { mode: global }

  translated:
    image: app:1
    build: .
    container_name: container
    platform: linux/amd64
    pull_policy: always
    cpus: 0.5
    mem_limit: 64m
    mem_reservation: 32m
    pids_limit: 100
    oom_score_adj: 5
    scale: 2
    restart: on-failure:3
    links: [kept]
    tmpfs: ["/run:exec"]
    shm_size: 1m
    env_file: [{ path: values.txt, required: true, format: raw }]
    label_file: [{ path: values.txt, required: true, format: raw }]
    depends_on: { kept: { condition: service_healthy, required: true } }
    pre_start:
      - {
          image: "tools:1",
          user: admin,
          working_dir: /tools,
          command: [migrate],
          environment: { LEVEL: debug },
        }
    x-ports: ["example.org:80/https"]

networks:
  private:
    name: backend
    labels: { team: shop }
    driver: macvlan
    driver_opts: { option: value }
    internal: true
    attachable: true
    ipam: { driver: plugin, config: [{ subnet: 172.29.0.0/24 }] }
  renamed: { external: { name: other } }

volumes:
  data: { name: files, labels: { team: shop }, driver: plugin, driver_opts: { option: value } }
  renamed: { external: { name: other } }

configs:
  inline: { content: text, name: settings, labels: { team: shop }, template_driver: golang }
  file: { file: values.txt }
  variable: { environment: A }
  external: { external: true }
  renamed: { external: { name: other } }

secrets:
  inline: { content: text, name: password, labels: { team: shop }, template_driver: golang }
  file: { file: values.txt }
  variable: { environment: A }
  external: { external: true }
  renamed: { external: { name: other } }
  plugin: { driver: plugin, driver_opts: { option: value } }
