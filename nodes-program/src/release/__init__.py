"""What the swarm remembers of a stack's releases. It is kept in configs, and has no secrets.

record   the types: a release's record, its hold, and the open attempt.
parts    compares and combines the versions of a service.
history  reads and writes the records. `index` lists them by their labels alone.
attempt  reads and writes what a deployment has begun, and no deployment has finished.

deploy/plan decides with these values, and deploy/apply/recorder.py writes the records.
"""
