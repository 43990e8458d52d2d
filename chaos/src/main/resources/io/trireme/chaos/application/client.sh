#!/bin/sh
# Calls the Service "web", or with the argument "api" the API, ten times a second, without retries, and prints "START END POD" for each request.
# The times are the machine's uptime in seconds, and POD is "-" after a failure.
web() { timeout 2 wget -q -O - http://web; }

# BusyBox's TLS is too limited, but only a server that runs closes a connection without a request.
api() { timeout 2 nc "$KUBERNETES_SERVICE_HOST" "$KUBERNETES_SERVICE_PORT" </dev/null >/dev/null && echo api; }

request() {
  read -r start _ </proc/uptime
  pod=$("$1" 2>/dev/null) || pod=-
  read -r end _ </proc/uptime
  echo "$start $end ${pod:--}"
}

trap 'exit 0' TERM
while :; do
  request "$1" & # in the background, because a request to a lost machine hangs
  sleep 0.1
done
