# The lab's image with Python and psycopg2.
FROM shop:1
COPY app.py /
ARG VERSION
ENV VERSION=$VERSION PYTHONUNBUFFERED=1
ENTRYPOINT ["python3", "/app.py"]
