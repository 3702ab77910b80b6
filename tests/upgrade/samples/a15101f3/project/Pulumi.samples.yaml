config:
  digitalocean:apiEndpoint: http://127.0.0.1:8781
  digitalocean:token: lab
  digitalocean-swarm:region: fra1
  digitalocean-swarm:managers:
    count: 1
  digitalocean-swarm:workers: {}
  digitalocean-swarm:firewall:
    sshFrom:
      - 198.18.0.0/15
    publish:
      - 80/tcp
      - 443/tcp
  digitalocean-swarm:logRetention:
    days: 14
  digitalocean-swarm:stacks:
    shop:
      compose: shop/compose.yaml
      build:
        repository: cluster
      readinessCheck: true
      storedFiles:
        shop/licence:
          secure: v1:7vmFTpnPFeZXOh/F:WHVfkXUpZcvvEbwk7XjJR/9nQYefInHVff2zPbCF81s=
        shop/app.env:
          CERTIFICATE:
            secure: v1:w/OJXw0GzCHZDJqR:oBCq+xZZGwK4Dwu0ATnsNMTEA7XRkQFJsn7CybMFq4j4Y3Oy2E2p0hVR+X0oHnZqBwxLDg==
          DATABASE_URL:
            secure: v1:WZmgbymzfd+XdbA8:81NcjHwhlQ7DGRMm0lCpO32XpdIgS9l3Q58SJoBkVVcF2d8g1reWCjmL0ko8gvuP1pBxaIbMwScLEK+MQ7LUbw==
          EMPTY:
            secure: v1:R7xxNzIUn2j2JP98:3sxZNx0i3jtfiKxeN2MuHxrAINDn8Q==
          GREETING:
            secure: v1:56CMQ3aK7Cq3lz+p:9xiMv3egL88rZPSqimWxB1O5cJfCC///FhQpedbUqAT22kViDpIfmKYft+/PivTCWbX/CBAekJ00h3D13g==
          LITERAL:
            secure: v1:8RUxKdKQ+laUxkVA:JGp3jRRX5mSFnCrIFKpYXZLV/Fept+DqSEhV78Ka3BRUCK5jfTJRGrDHIzALRg==
          MAIL_KEY:
            secure: v1:O1sjvbTO4Elj8tkm:W/8lUTthLKaMTph9iu6TSfyghWhadUP3cexWb78mgAQQn5GNL7DBAef6MmICbyg=
          PASSWORD:
            secure: v1:fJsPhuLOK07d0R/r:3/fFIlbNwqlPHSwDbm+ebI2zKYc7lXXof1SxN9pkIqCkKuXu8RByfQk=
          PIN:
            secure: v1:Vw9iE2T3lEsqm+cX:cT/E1prPionDPxYjFAzL5xZGMie/WeI=
      variables:
        API_KEY:
          secure: v1:I9MYANNsiTaiokY2:SUqJhS6/hg7RUh53jL6/NFdJvz87j/mKTYLClCv8/g==
      environment:
        db:
          DB_KEY:
            secure: v1:PvplPTILjOKftR6O:WslwAgDdXK80MPdXvKvS8lFOZJ7l7suFtlxpC0gVkfJeJfVzIg==
encryptionsalt: v1:jGq3rdpstS4=:v1:1/Zdamg48A9Usv/k:G9kIKMsEl0MfEEpBGoV1e6UVby7jlg==
