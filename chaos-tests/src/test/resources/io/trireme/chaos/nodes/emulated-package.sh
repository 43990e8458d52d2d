#!/usr/bin/env bash
# emulated-package.sh TARBALL COPY: copies an arm64 tarball, with scripts that start its programs under qemu-user.
# The kernel would need an entry in binfmt_misc for that, which is a setting of the whole host.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tar -xzf "$1" -C "$work"
for program in "$work"/*/runtime/{bin/java,lib/jspawnhelper}; do
  mv "$program" "$program.arm64"
  # shellcheck disable=SC2016 # The script expands them.
  printf '#!/bin/sh\nexec /usr/bin/qemu-aarch64 -cpu cortex-a72 "$0.arm64" "$@"\n' >"$program"
  chmod 755 "$program"
done
(cd "$work" && tar -c -- *) | gzip -1 >"$2"
