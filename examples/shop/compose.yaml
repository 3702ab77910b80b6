services:
  web:
    build: app
    x-ports: ["shop.${DOMAIN}:8000/https"]
    secrets: [password]
    depends_on: { migrate: { condition: service_completed_successfully } }
    # A new task receives requests only after this check has passed, and the old task keeps running until then.
    healthcheck:
      test: curl --fail --silent 127.0.0.1:8000/health
      interval: 3s
      start_period: 1m
    mem_limit: 512m
    deploy: { replicas: 2 }

  migrate:
    build: app
    command: python3 -m flask --app shop migrate
    mem_limit: 512m
    secrets: [password]
    depends_on: { db: { condition: service_healthy } }

  db:
    image: postgres:17
    environment: { POSTGRES_PASSWORD_FILE: /run/secrets/password }
    secrets: [password]
    volumes: [rows:/var/lib/postgresql/data]
    healthcheck: { test: pg_isready --host 127.0.0.1 --username postgres, interval: 3s, start_period: 1m }
    stop_grace_period: 1m
    mem_limit: 1g

jobs:
  # Dumps the database every night at 03:00 UTC. The last 14 dumps are retained.
  dump:
    image: postgres:17
    entrypoint: [sh, -ec]
    command:
      - |
        PGPASSWORD=$$(cat /run/secrets/password) pg_dump --host db --username postgres --format custom --file /dumps/partial
        mv -v /dumps/partial /dumps/$$(date -u +%FT%H%M%S).dump
        rm -f $$(ls -r /dumps/*.dump | tail -n +15)
    secrets: [password]
    volumes: [dumps:/dumps]
    triggers: { schedule: ["0 3 * * *"] }

volumes: { rows, dumps }
secrets:
  password: { environment: PASSWORD }
