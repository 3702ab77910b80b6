name: swarm-managed-database
description: A Docker Swarm with a managed database, an alert, and a resource of the Docker provider
runtime: nodejs
