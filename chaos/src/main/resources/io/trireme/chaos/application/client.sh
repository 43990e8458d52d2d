#!/bin/sh
# Calls the Service by name ten times a second, without retries, and prints "START END POD" for each request.
# The times are the machine's uptime in seconds, and POD is "-" after a failure.
request() {
  read -r start _ </proc/uptime
  pod=$(timeout 2 wget -q -O - http://web 2>/dev/null) || pod=-
  read -r end _ </proc/uptime
  echo "$start $end ${pod:--}"
}

trap 'exit 0' TERM
while :; do
  request & # in the background, because a request to a lost machine hangs
  sleep 0.1
done
