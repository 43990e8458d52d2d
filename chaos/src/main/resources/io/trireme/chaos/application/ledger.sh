#!/bin/sh
# Stands in for a shared volume: it logs the URL of each request.
trap 'exit 0' TERM # process 1 ignores signals that it does not handle
httpd -f -vv -p 8080 -h /tmp 2>&1 &
wait $!
