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
          secure: v1:qpkl7AdnvWPfPAHL:M/X11fG004Ot06dkcIl8Y8TzGzsWE7+j8PR09uqxS6k=
        shop/app.env:
          CERTIFICATE:
            secure: v1:IFhzY4l2b4M45+Ny:9E1qL+RrvBltRUFEcUGhlYY9mMr30wels6xI2v+6UPz/kBGl9fCPdXIIkGF/aHwQxeffaA==
          DATABASE_URL:
            secure: v1:5XkKlD7JcdP3eifq:Y2JhnCsldF9ls3wm2mDqWw0brwXYR0xjqTwwa371r/6NtL0HusfnPEXLW3ecUGD7fRh1Xweg6loJ3rTOuISEKQ==
          EMPTY:
            secure: v1:kEqL9/A89csNHjJX:lXG4KbmJbrpidKAOBI5AtrM6sN9Haw==
          GREETING:
            secure: v1:ycvwh96qFCK7gt5l:oCuKpPFexIYyeRysjtUel8Aqzm+QLaW0Tze/dONJ4zakXdGEN8hDym79TxNju2OvEpCujm/GIzD2vxtF2w==
          LITERAL:
            secure: v1:1YVZY6fem7mUhq4Q:NlQnyootlq019asSSNZAv3cwEBtWoL+ygIp+TH2vr5Xp+USMtH7jps+yXOXdvA==
          MAIL_KEY:
            secure: v1:AEJR8LKaXQGzj0xO:xDO6+GuzaH4XuURa79HN2V/zOlNdOwTIHyDkrRu22eP+C9rIjnSCTaq24CLXlCk=
          PASSWORD:
            secure: v1:kXF6/PYULulfyxok:tq38XvPKjF85WcT+LW76YrbEhomq6yRecHQILjdwA4kX12XmW6YT63k=
          PIN:
            secure: v1:t9MJ/Fbntp+PvKsZ:WNZLoSiJIGuPwMLaXGR7PdyvO2HeH1M=
      variables:
        API_KEY:
          secure: v1:44JMPFWwdi3sZGqB:x/NqiDWwFYLe1KDaPyXZqV1ICvxOFUQXkeY9KPsaUQ==
      environment:
        db:
          DB_KEY:
            secure: v1:MVPT3xF5LaAP+Bs6:itUvmtqnzsweDuFXEMpG1R4NnbBGhVIjaHCWghQS1C/jUPtDPw==
encryptionsalt: v1:DqvW+L3e+nM=:v1:m7sByw+Ru31T7ZNY:ix/7J70yWILaqo+YKTGfspi4UL9FHQ==
