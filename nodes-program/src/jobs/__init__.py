"""Runs the `jobs` of compose files.

A job is deployed as a service without replicas, so all rules for services apply to it. Each run is a copy of
that service with one replica. Deployments do not see the copy, so they neither kill nor await it, and the
swarm keeps the secrets that it uses. The copy is removed after the run, because the swarm would run it again
once its node is removed.

Three configs of the stack hold a job's history, the log of its last run, and its registry login, which the
engine does not return with a service. A run starts only after a versioned update of the history, so two
managers cannot both start it. A fourth config names the failed run that the user has dismissed.
LEGACY: it is no field of the history, which the timer of an earlier version must be able to read.

A fault of one job must affect no other job, no alert and no command. See `Job.problem`.

`run SERVICE COMMAND` uses such a copy too. Its RUN_LABEL is empty, because it belongs to no job.
"""

# On the service of `run SERVICE COMMAND`: the ID of the manager that has the user's connection.
CONNECTION_LABEL = "digitalocean-swarm.connected-to"
