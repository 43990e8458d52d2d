#!/usr/bin/env bash
# emulate-arm64.sh RUNTIME: replaces the programs of a Java runtime with scripts that start them under qemu-user.
# The kernel would need an entry in binfmt_misc for that, which is a setting of the whole host.
set -euo pipefail
for program in "$1"/{bin/java,lib/jspawnhelper}; do
  mv "$program" "$program.arm64"
  # Java interrupts a blocked thread with signal 62, which qemu does not map by default.
  cat >"$program" <<'END'
#!/bin/sh
exec /usr/bin/qemu-aarch64 -cpu cortex-a72 -tb-size 1024 -t '32 36 2,62 62 1' "$0.arm64" "$@"
END
  chmod 755 "$program"
done
