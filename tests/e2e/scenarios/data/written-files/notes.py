"""An application that keeps its rows in SQLite. POST adds a row, and GET lists all."""

import os
import sqlite3
from http.server import BaseHTTPRequestHandler, HTTPServer

path = os.environ["DATABASE"]
os.makedirs(os.path.dirname(path), exist_ok=True)
database = sqlite3.connect(path, isolation_level=None)
database.execute("PRAGMA journal_mode = WAL")
database.execute("CREATE TABLE IF NOT EXISTS notes (text)")


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        database.execute("INSERT INTO notes VALUES (?)", [self.path[1:]])
        self.do_GET()

    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(" ".join(text for (text,) in database.execute("SELECT text FROM notes")).encode())


HTTPServer(("", 8000), Handler).serve_forever()
