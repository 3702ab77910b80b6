services:
  web:
    build: .
    init: true
    env_file: app.env
    x-ports: [shop.example.org:8000/https]
    deploy: { replicas: 2 }
    depends_on:
      migrate: { condition: service_completed_successfully }
  migrate:
    build: .
    command: echo migrated
  db:
    image: postgres:17
    env_file: db.env
    volumes: [data:/var/lib/postgresql/data]
volumes:
  data:
