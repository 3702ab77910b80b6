services:
  postgres:
    image: postgres:17
    environment:
      PGDATA: /data/postgres
      POSTGRES_PASSWORD_FILE: /run/secrets/database-password
    secrets: [database-password]
    volumes:
      # The block storage volume "data" of the node. Whatever is written elsewhere is lost with the droplet.
      - { type: bind, source: /mnt/data, target: /data }
    networks: [database]
    # PostgreSQL closes its files before the node goes.
    stop_grace_period: 1m
    deploy:
      placement:
        constraints: [node.labels.digitalocean-swarm.node == db-0]

networks:
  # Other stacks that name this network as external reach the database at "postgres", and nobody else does.
  database:
    name: database
    driver: overlay
    attachable: true

secrets:
  database-password: { environment: PASSWORD }
