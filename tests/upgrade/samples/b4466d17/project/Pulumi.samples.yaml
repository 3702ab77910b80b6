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
          secure: v1:aPVAIGG9RDuCWVRC:tOH6KXoE+RVzoTUN4Deo58tf6ZcyIMn1NAgseMGw76Y=
        shop/app.env:
          CERTIFICATE:
            secure: v1:AWM8LKBU6+o+n2dt:HT/KGr/wKumsTFnD1/S+IsR8jbdzUvBcnO8LCX0nHIPhIVuRa05yg8tCqOZwXJ0lL8CVpg==
          DATABASE_URL:
            secure: v1:w4Eti069Mh2mWzSI:TNew2p/RKUZVT1cTILXCbuES7Ngy+GTKQKPkCxT+0SlxuKEjjaCxSLwsIx7zL+FPSy0TBrkH7+qzM6TEoIfa9w==
          EMPTY:
            secure: v1:S5sBplixbVldzJf4:upobc5uGPRHQY2cXODCLRCix9i4teQ==
          GREETING:
            secure: v1:x2oxW3ajbVFUzQ4U:WS9J1IQ1ydaSRKOXdOZ/rsVku2iKyOxYH1joyAp1JbIr9DogfGYVB+cLoWsWU20r+kry68Sw2kFc7zPwEg==
          LITERAL:
            secure: v1:pqa6BVrFecudye7h:iB3TYeX8fEVcKF9K47kl4rqttBYW3aJDGEWfgoVrCb+dO9YyNfQZobTPbD/MIA==
          MAIL_KEY:
            secure: v1:8EpTK9Bj31I/zmCa:Q11XD47R6h1Up+m9aTKRb5QTZTzB6yy8pM74xTp5OszMOFaEyzpx0xdRfp2ZwZg=
          PASSWORD:
            secure: v1:1rsmN8AeVs64bzBt:H+Lxq69wPf04HGR3VjvcyTneBeo8KQxV3BPwVYKCMMalOQVAdaH+UL0=
          PIN:
            secure: v1:bpOxo4tXNK/WYRdP:PWirQ4mqLEDmf4eWDwNxYGnCUcKGEdM=
      variables:
        API_KEY:
          secure: v1:jbuhHl35OKTHbGHQ:q73TjjBIljaUnF+F6P5QzVSL6m33O/yMyXy9Ve7K1Q==
      environment:
        db:
          DB_KEY:
            secure: v1:7/hn8ntj2uBN5jed:/1iO4kHk43ugOlqeXs6hqMPgiAyCG/Rm9dQokveNscDS9eMS8Q==
encryptionsalt: v1:tqqThdimHCg=:v1:7SXxqoovw32H9+h4:VYeoU2UMz/rlXIm7M/j8yJJB2uwkMQ==
