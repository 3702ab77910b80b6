name: ${PROJECT}
requiredPulumiVersion: ">=3.208.0"
runtime:
  name: nodejs
  options:
    packagemanager: npm
    typescript: false
template:
  description: A Docker Swarm on DigitalOcean
