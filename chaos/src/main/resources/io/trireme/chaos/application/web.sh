#!/bin/sh
# A web server that responds with its pod's name.
mkdir -p /tmp/www
hostname >/tmp/www/index.html
trap 'exit 0' TERM # process 1 ignores signals that it does not handle
httpd -f -p 8080 -h /tmp/www &
wait $!
