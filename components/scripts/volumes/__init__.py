"""The part of the CLI commands `volumes` and `status` that runs on a manager. It reads and changes the node
labels that record where data is, while commands/volumes on the user's machine copies the files. A request
that is bound to fail is refused before any service is stopped.
"""
