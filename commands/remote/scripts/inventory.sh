# shellcheck shell=bash

# Prints the tab-separated line `volume NAME` for each volume of the host.
volume_inventory() {
  timeout 25 docker volume ls --format $'volume\t{{.Name}}'
}
