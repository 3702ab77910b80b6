"""The part of the CLI command `volumes` that runs on a manager. It reads and changes the node labels that
record where data is, while commands/verbs/volumes on the user's machine copies the files. A request
that is bound to fail is refused before any service is stopped.
"""
