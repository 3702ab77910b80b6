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
