#!/bin/sh
# Writes its pod's uid to the ledger ten times a second. It uses the ledger's address, since the DNS of a stopped agent may fail.
trap 'exit 0' TERM
while :; do
  timeout 2 wget -q -O /dev/null "http://${LEDGER:?}:8080/write/${POD_UID:?}" 2>/dev/null
  sleep 0.1
done
