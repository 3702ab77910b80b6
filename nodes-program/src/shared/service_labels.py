"""The labels that a deployment puts on services. Running swarms already have these labels, so the meaning of
a key must never change."""

# Docker's own labels: the stack's name, which is on every object of the stack, and the image with its digest.
STACK_LABEL = "com.docker.stack.namespace"
DOCKER_IMAGE_LABEL = "com.docker.stack.image"

# The URN of the SwarmStack that deployed the service, and that SwarmStack's `redeploy` value.
OWNER_LABEL = "digitalocean-swarm.owner"
REDEPLOY_LABEL = "digitalocean-swarm.redeploy"
# The names of all services in the compose file. The `status` command uses them to detect a service that was
# removed by hand.
SERVICES_LABEL = "digitalocean-swarm.services"
# A hash of the settings of the service's containers.
VERSION_LABEL = "digitalocean-swarm.version"
# The image reference as it is written in the compose file.
IMAGE_LABEL = "digitalocean-swarm.image"
# Present if the service runs the HEALTHCHECK of its image.
IMAGE_CHECK_LABEL = "digitalocean-swarm.image-health-check"
# Present if its image could not run the readiness check.
NO_SHELL_LABEL = "digitalocean-swarm.no-shell"
# The reason for the service's replica count, as a value of the enum `Scale`. If the label is absent, a
# deployment keeps a number that was set by hand.
SCALE_LABEL = "digitalocean-swarm.scale"
# While the service has an extra replica: its original replica count and placement, as JSON.
EXTRA_REPLICA_LABEL = "digitalocean-swarm.extra-replica"
# Whether the service is a long-running server or a one-off, as a value of the enum `Lifecycle`. Users may set
# this label.
LIFECYCLE_LABEL = "digitalocean-swarm.lifecycle"
# Present if the compose file has a `deploy.restart_policy` that can leave a long-running service stopped.
EXPLICIT_RESTART_LABEL = "digitalocean-swarm.explicit-restart-policy"
# Present if the service has `pre_start` steps.
PRE_START_LABEL = "digitalocean-swarm.pre-start"
# Present while the service's `pre_start` steps have not run for its current version, because the service has
# no replicas, or a rollback holds.
PRE_START_PENDING_LABEL = "digitalocean-swarm.pre-start-pending"
# On the temporary service that runs a `pre_start` step: the compose name of the service that the step belongs
# to.
HELPER_OF_LABEL = "digitalocean-swarm.step-of"
# Set by users: the image's folders of scripts and styles, separated by commas. See model/assets.py.
ASSETS_LABEL = "digitalocean-swarm.assets"
# Set by users: the volumes and paths that the service may stop mounting, separated by commas.
UNMOUNT_LABEL = "digitalocean-swarm.unmount"
# Set by users: the paths in the service's containers whose files may be lost, separated by commas.
IGNORE_FILES_LABEL = "digitalocean-swarm.ignore-files"
# Set by users: `PATH:TARGET`, separated by commas. The new volume at TARGET gets the container's PATH.
MOVE_FILES_LABEL = "digitalocean-swarm.move-files"
# The time after which the service's tasks are from a version later than 0.13.0. See model/upgrade.py.
UPGRADED_LABEL = "digitalocean-swarm.upgraded-after"
# While the service waits for copies of its files: their sources as JSON. See deploy/apply/shadowed.py.
COPYING_LABEL = "digitalocean-swarm.copying"
# Set by users to `application` or `database`: decides the service's rollbacks and replicas.
ROLE_LABEL = "digitalocean-swarm.role"
# Set by users to `false`: the service need not listen on a port, although it has done so.
LISTENS_LABEL = "digitalocean-swarm.listens"

# The aliases that the compose file gives the service on networks outside its stack, as `NETWORK=ALIAS`,
# separated by spaces.
EXPLICIT_ALIASES_LABEL = "digitalocean-swarm.explicit-aliases"

# These labels are also defined in components/network/ingress.ts. They hold the ingress's type (such as
# `loadBalancer`), a service's URLs, and the IDs of the services that may respond at those URLs.
INGRESS_LABEL = "digitalocean-swarm.ingress"
ROUTES_LABEL = "digitalocean-swarm.routes"
ROUTE_IDS_LABEL = "digitalocean-swarm.route-ids"
# On a proxy without a load balancer: `letsEncrypt.retrySeconds`.
RETRY_LABEL = "digitalocean-swarm.ingress.retry-seconds"
# On the service whose routes respond while another has no task: see client/unavailable.py.
UNAVAILABLE_LABEL = "digitalocean-swarm.unavailable"
# Set by users: the URLs of the service that may respond with a 5xx status, separated by commas, or `true`.
ALLOW_5XX_LABEL = "digitalocean-swarm.allow-5xx"
# The same for URLs that had a page, and may respond with 400, 403 or 404 now.
ALLOW_4XX_LABEL = "digitalocean-swarm.allow-4xx"

# On a config or secret: its key in the compose file.
CONTENT_KEY_LABEL = "digitalocean-swarm.version-of"
# On the config that records a release: its `Summary` and its images, as JSON.
RELEASE_LABEL = "digitalocean-swarm.release"
# On the config with a stack's registry logins: the stack's name.
REGISTRIES_LABEL = "digitalocean-swarm.registries-of"

# On the service that defines a job: its `triggers` as JSON, and the name of the config with its registry
# login. applications/stack/compose/translate/jobs.ts sets the first.
JOB_LABEL = "digitalocean-swarm.job"
LOGIN_LABEL = "digitalocean-swarm.job-login"
# On the service of a job's run, and on its container: the job's name. Empty for `run SERVICE COMMAND`.
RUN_LABEL = "digitalocean-swarm.run-of"
# On the temporary objects of nodes/: the ID of the manager that asks, and that of its process.
CALLER_LABEL = "digitalocean-swarm.asked-by"


def is_off(value: str) -> bool:
    """Returns whether a user has set a boolean label to false."""
    return value.strip().lower() in ("false", "no", "off", "0")
