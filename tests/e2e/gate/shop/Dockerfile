FROM lab/workload:1
WORKDIR /app
COPY page.sh cgi-bin/index.cgi
COPY VERSION .
CMD ["sh", "-c", "echo \"version $(cat VERSION) has started\" && exec httpd -f -p 8000"]
