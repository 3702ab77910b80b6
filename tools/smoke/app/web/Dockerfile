FROM busybox:1.37
COPY index.html /www/
EXPOSE 80
# httpd does not end on SIGTERM.
STOPSIGNAL SIGKILL
CMD ["httpd", "-f", "-p", "80", "-h", "/www"]
