# The kept states have a hash of this folder. After any edit here, their previews would build the image again.
FROM lab/workload:1
RUN echo built >/www/index.html
CMD ["httpd", "-f", "-p", "8000", "-h", "/www"]
