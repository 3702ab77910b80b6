"""Waits for its database, migrates, and then accepts uploads. Its page has its version and their names."""

import os
import signal
import sys
import time
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import psycopg2


def query(sql, *values):
    with closing(psycopg2.connect(os.environ["DATABASE_URL"])) as connection, connection:
        cursor = connection.cursor()
        cursor.execute(sql, values)
        return [row[0] for row in cursor] if cursor.description else []


class Page(BaseHTTPRequestHandler):
    def do_GET(self):
        body = " ".join([os.environ["VERSION"], *query("SELECT name FROM photos")])
        self.send_response(200)
        self.end_headers()
        self.wfile.write(body.encode())

    def do_POST(self):
        name = Path(self.path).name
        Path("/uploads", name).write_bytes(self.rfile.read(int(self.headers["Content-Length"])))
        query("INSERT INTO photos VALUES (%s)", name)
        self.do_GET()


signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
while True:
    try:
        query("CREATE TABLE IF NOT EXISTS photos (name text)")
        break
    except psycopg2.OperationalError as error:
        print(f"The database is unavailable: {error}".strip())
        time.sleep(1)
print("Applying migrations")
query("SELECT pg_sleep(%s)", int(os.environ.get("MIGRATION_SECONDS", "0")))
ThreadingHTTPServer(("", 8000), Page).serve_forever()
