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
          secure: v1:kkHC6tkrqFghf+ZW:RcufqA95yM7dqqI70uvhMVZVZmLoEUGvAelLheZ3d1A=
        shop/app.env:
          CERTIFICATE:
            secure: v1:Y3U/kNriiRPqGzaE:ucbzjR5kdHu6XZgam3i+H6aZCpuzMy8JqH5Oa40KmsYkaYmdR9QSIwn/qKsma/BfqV3PfQ==
          DATABASE_URL:
            secure: v1:0e62eDdvhQEjuPVd:/iR/6fOlio/NzjaoEZfqi7/DZ7YhkgyYjW9DtJFQxldpE5z4Tt4oHtIpaCp8z+d7AYDGhiuCPfMDWsooF8lMig==
          EMPTY:
            secure: v1:ATadUGqzc/QvM5Lx:/KcY0LeN/4ljPUui63CeO8M7l5huJw==
          GREETING:
            secure: v1:H1jfLp817cunRJPB:6OeeqSLn6VEXTKGjq+RXMeaEiDs5vaPSG8przJfgYGnkBVDlt5jbBQM/hnwi28S0flAxQU3J0bZhykspJw==
          LITERAL:
            secure: v1:BAhDuUPn2M5Gp2HZ:xm6mdDZ47aB2/83J36b899tmSPEOnzUeM+SAKzVmMN04ucMJdGes3vaaOxDaCA==
          MAIL_KEY:
            secure: v1:vD5Ba/bJiPyqglPd:vPL7gcsi8kQ2rGcUIN8vvihlMbTkiFoy8ih72ifjWHmMBlcDNAUmAhl9MoBh27c=
          PASSWORD:
            secure: v1:v6Pvg8xPgjKIPoFq:oD6iCGm9wZTDLBNPuthfz88V5GJx9X8LModgsaTisrVemRRIBYoYPjo=
          PIN:
            secure: v1:QHdS6/w5sL/9V002:XLsnK3I3FMlbzsrcHR2W2C0NzqbXlTA=
      variables:
        API_KEY:
          secure: v1:VzVPeLRJEvSVMFPx:5aDYlBRHzjUecr5QIdgeVfZr9MGAT3GD15KfVQCUdg==
      environment:
        db:
          DB_KEY:
            secure: v1:noEYjFC4ZGrLinsG:mxMR74KDU5TFtkqCtwlhBOvy/5iic/vVEFuXEeBLKQP/q1E5lQ==
encryptionsalt: v1:MjVnfwqsEqM=:v1:ww4PJEzsZseIogeu:TW7DeYroIk1be2aQreQ9QvM1IZgGcg==
