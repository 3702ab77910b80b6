"""The manager's part of the commands `volumes` and `status`. It reads and changes the records of data, while
commands/volumes on the user's machine copies the files. A command that cannot finish is refused before any
service stops.
"""
