config:
  digitalocean:apiEndpoint: http://127.0.0.1:8781
  digitalocean:token: lab
  digitalocean-swarm:region: fra1
  digitalocean-swarm:managers:
    image: ubuntu-24-04-x64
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
          secure: v1:Fjpc7hn+loyl51G4:DsAkBmlRhOA3AyxQ7JRApDMjAzlJLDGaGEcMc6T+3Yk=
        shop/app.env:
          CERTIFICATE:
            secure: v1:RHwiLXLVQQtOA/uG:je5K6Rpr4tebnK4S8cXYMpV2fVzMAnylZNXoua7enVWDAdbhLpo3dDCx8sBHWA1dN70jzw==
          DATABASE_URL:
            secure: v1:JwHxgMF/mFqd61EN:F2aoP5IwYJ2+A9jFN9qfqqkAicPyDC+Yst7L+GDGAEKPbnBwmW3VRxwaLKTgr8ZnJbB/tUtWHA3TjQnRsecaiA==
          EMPTY:
            secure: v1:pzgzhYswLpVeGyn/:8MijVJ2EBuK9luSk3Lh9fo7N1iyi2w==
          GREETING:
            secure: v1:O+J44HhO2Y4zC3oY:9D/aVxHmlkBrySWenXSHCEGsPozgwacRj3N7tUulYtxqHuRxb6Nga7ioqZiI53FbdNxejPqdhzW85FN/ow==
          LITERAL:
            secure: v1:ToTe21RXTwGu/VNK:B2Pvh7kz/YVJoa8UjFBlOx+njvWTp+jK4tF+S6+O57hXXo2Nh4vpdPaaTDflig==
          MAIL_KEY:
            secure: v1:Vyex1Co6asm19hdh:gtmRyxMq+W9pEQqHMSPMfFfgXUMA9C5f2Bfu0XMsBb0ZsFJ6mxmfB5wH3fVguzc=
          PASSWORD:
            secure: v1:x4IaiL6Ra+4VvNJV:oxP2/WdH0GoWdBFkqBPrT1NEGh7pCstin8XZKD8oxL+WkOKYf5xtPZ0=
          PIN:
            secure: v1:pZEIFUoFujxeLDXH:IgJ/ipWMNLeSusk/8gZeJKTnZsMEKu4=
      variables:
        API_KEY:
          secure: v1:WviHQ7eGXT/+ukZQ:kdmXDSfE+YXa87umNoBtwbKxBNVTl5C56OqIW6bmrg==
      environment:
        db:
          DB_KEY:
            secure: v1:U8QEATOPRE/9cyeA:oO8s9ivPacoL/2LNTt03hzWbBzTd25ifNWxCoAHjkcot+fQimQ==
encryptionsalt: v1:a7ZUkJLCqbI=:v1:LY/6+wCILO0dRs3t:A7qz/0tg/l3CZq7QqYYG+OIfGdeaiw==
