#!/usr/bin/python3
"""An application on PostgreSQL: `migrate` brings the schema to SCHEMA, and `web` serves only on that one.
Both note what they do in the table `events`. A part that BROKEN names fails."""

import os
import signal
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import psycopg2

SCHEMA, VERSION = int(os.environ["SCHEMA"]), os.environ.get("VERSION", "")
MIGRATIONS = [
    "CREATE TABLE books (title text); INSERT INTO books VALUES ('Swarm')",
    "ALTER TABLE books ADD price int DEFAULT 5",
    "ALTER TABLE books ADD stock int DEFAULT 9",
]


def query(sql, *values):
    password = Path("/run/secrets/password").read_text()
    connection = psycopg2.connect(host="postgres", user="postgres", password=password)
    try:
        with connection, connection.cursor() as cursor:
            cursor.execute(sql, values)
            return cursor.fetchall() if cursor.description else []
    finally:
        connection.close()


def schema():
    return query("SELECT coalesce(max(version), 0) FROM migrations")[0][0]


def note(text):
    query("INSERT INTO events (what) VALUES (%s)", text)


def migrate():
    query("CREATE TABLE IF NOT EXISTS migrations (version int)")
    query("CREATE TABLE IF NOT EXISTS events (id serial, what text)")
    note(f"migrate to {SCHEMA}")
    if os.environ.get("BROKEN"):
        query("ALTER TABLE boks ADD stock int")
    for version in range(schema(), SCHEMA):
        query(f"{MIGRATIONS[version]}; INSERT INTO migrations VALUES (%s)", version + 1)


class Page(BaseHTTPRequestHandler):
    def do_GET(self):
        body = f"{VERSION} {query('SELECT * FROM books')[0]}".encode()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(body)


def web():
    note(f"web {VERSION} starts on schema {schema()}")
    if schema() != SCHEMA:
        sys.exit(f"the schema is {schema()}, and this version needs {SCHEMA}")
    if os.environ.get("BROKEN"):
        sys.exit("a template is missing")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    ThreadingHTTPServer(("", 8000), Page).serve_forever()


{"migrate": migrate, "web": web}[sys.argv[1]]()
