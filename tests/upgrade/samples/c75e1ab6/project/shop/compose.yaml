services:
  db:
    build: .
    volumes:
      - rows:/data
    deploy:
      endpoint_mode: dnsrr
  migrate:
    image: lab/workload:1
    command: echo migrated to 2
  web:
    build: .
    command:
      - sh
      - -c
      - echo web 2 starts; echo Grüße >&2; exec httpd -f -p 8000 -h /www
    working_dir: /www
    env_file: app.env
    environment:
      VERSION: "2"
      API_KEY: ${API_KEY}
    configs:
      - settings
    secrets:
      - licence
    ports:
      - target: 8000
        published: 80
        mode: host
    volumes:
      - static:/www/static
      - notes:/notes
    pre_start:
      - command: echo prepared for 2
    depends_on:
      db:
        condition: service_started
      migrate:
        condition: service_completed_successfully
    deploy:
      labels:
        digitalocean-swarm.assets: /www/assets
        digitalocean-swarm.move-files: /www/notes.db:/notes
        digitalocean-swarm.role: application
configs:
  settings:
    content: version = 2
secrets:
  licence:
    file: licence
volumes:
  rows: {}
  static: {}
  notes: {}
