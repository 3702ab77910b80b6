"""A list of books. `flask --app shop migrate` brings the database to the schema that this version needs."""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

import psycopg2
from flask import Flask, render_template_string, request

PAGE = """<h1>Our books</h1>
<ul>{% for (title,) in books %}<li>{{ title }}</li>{% endfor %}</ul>
<p>You are at {{ client }}.</p>
"""
app = Flask(__name__)


@contextmanager
def transaction() -> Iterator[psycopg2.extensions.cursor]:
    password = Path("/run/secrets/password").read_text()
    with closing(psycopg2.connect(host="db", user="postgres", password=password)) as connection, connection:
        yield connection.cursor()


@app.get("/")
def books() -> str:
    with transaction() as sql:
        sql.execute("SELECT title FROM books ORDER BY title")
        return render_template_string(PAGE, books=sql.fetchall(), client=request.access_route[0])


@app.get("/health")
def health() -> str:
    return "ok"


@app.cli.command()
def migrate() -> None:
    with transaction() as sql:
        sql.execute("CREATE TABLE IF NOT EXISTS migrations (name text PRIMARY KEY)")
        for file in sorted(Path("migrations").glob("*.sql")):
            sql.execute("INSERT INTO migrations VALUES (%s) ON CONFLICT DO NOTHING", [file.name])
            if sql.rowcount:
                sql.execute(file.read_text())
