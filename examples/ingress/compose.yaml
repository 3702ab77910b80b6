services:
  web:
    image: busybox:1.37
    command: [sh, -c, "mkdir -p /www && hostname >/www/index.html && exec httpd -f -p 80 -h /www"]
    x-ports: ["hello.${DOMAIN}:80/https"]
    healthcheck: { test: wget -q -O /dev/null http://127.0.0.1, interval: 2s }
    deploy: { replicas: 2 }
