services:
  postgres:
    image: postgres:17
    environment:
      POSTGRES_PASSWORD_FILE: /run/secrets/database-password
    secrets: [database-password]
    volumes:
      - rows:/var/lib/postgresql/data
    networks: [database]
    # PostgreSQL closes its files before the node goes.
    stop_grace_period: 1m
    # Clients connect to the task itself. Through a virtual address, their idle connections would be cut after 15 minutes.
    deploy: { endpoint_mode: dnsrr }

volumes:
  rows:

networks:
  # Other stacks that name this network as external reach the database at "postgres", and nobody else does.
  database:
    name: database
    driver: overlay
    attachable: true

secrets:
  database-password: { environment: PASSWORD }
