#!/bin/sh
# The page shows the version and one variable. A version whose name begins with "broken" fails all requests through the proxy.
version=$(cat /app/VERSION)
case "$version $HTTP_HOST" in
  broken*example.org) printf 'Status: 500 Error\r\n' ;;
esac
printf 'Content-Type: text/plain\r\n\r\n%s %s' "$version" "$GREETING"
