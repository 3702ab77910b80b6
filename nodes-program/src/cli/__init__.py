"""Handles the CLI's requests on a manager. commands/remote/requests.ts lists them.

The CLI uploads only the modules that a request imports, and the manager compiles them each time. So main.py,
dialog.py and services.py, which every `logs` and `exec` needs, do not import the model.
"""
