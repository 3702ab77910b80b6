# The application of `npm run smoke`.
services:
  # It runs on both nodes, so that each node gets the built image from the image store.
  web:
    build: web
    ports: ["8080:80"]
    deploy: { mode: global }
    depends_on: { migrate: { condition: service_completed_successfully } }

  # It runs on another node than the database, to test the overlay network.
  migrate:
    image: postgres:17
    entrypoint:
      [psql, --host, db, --username, postgres, --command, CREATE TABLE IF NOT EXISTS notes (note text)]
    environment: { PGPASSWORD: "${PASSWORD}" }
    tmpfs: /var/lib/postgresql/data
    depends_on: { db: { condition: service_healthy } }
    deploy: { placement: { constraints: [node.role == manager] } }

  # It runs on the worker, which is the node that is replaced.
  db:
    image: postgres:17
    environment: { POSTGRES_PASSWORD: "${PASSWORD}" }
    volumes: [rows:/var/lib/postgresql/data]
    healthcheck: { test: pg_isready --host 127.0.0.1 --username postgres, interval: 3s, start_period: 2m }
    deploy: { endpoint_mode: dnsrr, placement: { constraints: [node.role == worker] } }

volumes: { rows }
