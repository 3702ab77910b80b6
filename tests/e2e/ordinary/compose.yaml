# An application as tutorials write it. Do not adapt it to the swarm.
services:
  nginx:
    image: nginx:1
    volumes:
      - ./nginx.conf:/etc/nginx/nginx.conf:ro
      - uploads:/www/uploads
    depends_on: [web]
  web:
    build: web
    env_file: app.env
    volumes: [uploads:/uploads]
    depends_on:
      db: { condition: service_healthy }
  db:
    image: postgres:17
    environment: { POSTGRES_USER: gallery, POSTGRES_PASSWORD: a-long-password, POSTGRES_DB: photos }
    volumes: [rows:/var/lib/postgresql/data]
    healthcheck: { test: pg_isready -U gallery, interval: 5s, retries: 60 }
volumes:
  uploads:
  rows:
