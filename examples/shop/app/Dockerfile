FROM debian:trixie-slim
RUN apt-get update \
  && apt-get install --yes --no-install-recommends curl gunicorn python3-flask python3-psycopg2 \
  && rm -rf /var/lib/apt/lists
WORKDIR /app
COPY . .
USER nobody
# gunicorn finishes its open requests before it exits.
CMD ["gunicorn", "--bind", "0.0.0.0:8000", "--threads", "4", "--access-logfile", "-", "shop:app"]
