config:
  digitalocean:apiEndpoint: http://127.0.0.1:8782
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
          secure: v1:dO3HqjQouUnndtUt:k2sHUXuNzekSerWNRFs8S2RzohQjb9TCFc0p6RfeqvQ=
        shop/app.env:
          CERTIFICATE:
            secure: v1:fB8Q97Y38L1dHyMk:lqEAWH5i4wDhNCqaUvk9i1q3wQMCpA8BrZzE8DJuTpNUPIir2SxZ5Wtto78Z9fweoMxAAw==
          DATABASE_URL:
            secure: v1:oL/T2g8IwYpdRu4q:7C0UlwR/YiE+/9SnD3hjvFxQoYO5jM7bqLsx7FFyHrZVYYTE2j32khguvNsQ+ygXmeg7o0IECdRqddrgZCLzhw==
          EMPTY:
            secure: v1:QcOXEmIS7Bcq9RmB:dBCyc9gmLF5WTyqjKUWsiftYdPkqNw==
          GREETING:
            secure: v1:Qps9mkxH21V1H2lj:DBehi6Glg2Gv9aH7dCj4iarZpoONB+ACJJM0I9rV95NM/gSNm009v5yGzgtU/UL/7bKZv0n/lrtkdaDp1Q==
          LITERAL:
            secure: v1:+4x6ftb7MHtAlLc0:4uAl7e2H0VN18BjjWTUxJFf6n40LNOeKDgn1CUo2pgaQ+2ykevtuWZUuSWH2qQ==
          MAIL_KEY:
            secure: v1:7dAL7JsijcN8oawj:5vQyzK70ftfwiGzUMvQeikfj/LdsyV6YaC1NXMwTIMcXtHXawjhtlMe6/wn6jJk=
          PASSWORD:
            secure: v1:8i52ZbpAd6pUH1/4:Ci1oiMyW90YbZ3iUsz6Ncn0wpLXyFxYJrKnaFGSSTxF03mRsAYPdkr0=
          PIN:
            secure: v1:Y7VVFb9s4Ezv53l7:JXmxG3tLfSMQDFdi2UOV1Rz+SPJBCO8=
      variables:
        API_KEY:
          secure: v1:U9DCnKF67igiNG55:4ev2St+5h5eN37yMx5r0YD5R8apaKezaT3VI9O9bYg==
      environment:
        db:
          DB_KEY:
            secure: v1:/1KeiOCh9wQdDV+Y:s2trOToorObVaO+9lDLizQNvk6v+/n9T+ApYWniLZCCpvXMB9Q==
encryptionsalt: v1:j7eP1Jw79hg=:v1:3AbOamwwEflPPgfS:SV4EXmJmmg54i70PaTlONUcm2zJaTg==
