# shellcheck shell=bash
# Finds a JDK 25: JAVA_HOME first, then the directories where systems install them. Sourced.

fail() { echo "trireme: $*" >&2; exit 1; }

is_jdk25() { [ -x "$1/bin/javac" ] && grep -q '^JAVA_VERSION="25' "$1/release" 2>/dev/null; }

find_jdk() {
  local candidate
  for candidate in "${JAVA_HOME:-}" /usr/lib/jvm/* /usr/java/* /opt/java/* /opt/jdk* /opt/*jdk* \
    "${HOME:-}"/.sdkman/candidates/java/* "${HOME:-}"/.jdks/* \
    /Library/Java/JavaVirtualMachines/*/Contents/Home; do
    if [ -n "$candidate" ] && is_jdk25 "$candidate"; then echo "$candidate"; return 0; fi
  done
  return 1
}

# Sets $jdk.
require_jdk() {
  # shellcheck disable=SC2034
  jdk=$(find_jdk) || fail "no JDK 25 found (searched JAVA_HOME, /usr/lib/jvm, /opt and others);" \
    "install one (Debian: apt-get install temurin-25-jdk or openjdk-25-jdk-headless) or set JAVA_HOME"
}
