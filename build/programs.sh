# shellcheck shell=bash
# Installs missing programs with apt-get when run as root, and otherwise names them. Sourced.

apt_updated=
install_package() {
  [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null || return 1
  if [ -z "$apt_updated" ]; then apt-get update -qq && apt_updated=1; fi
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
}

# need PROGRAM "what for" PACKAGE...: the first package that is available is installed
need() {
  local program=$1 purpose=$2 package
  shift 2
  if command -v "$program" >/dev/null; then return 0; fi
  echo "trireme: $program is missing ($purpose); trying to install it" >&2
  for package in "$@"; do
    if install_package "$package" && command -v "$program" >/dev/null; then
      echo "trireme: installed $package" >&2
      return 0
    fi
  done
  fail "$program is missing ($purpose) and could not be installed; install one of: $*"
}

# need_stopped PROGRAM "what for": installs the package of that name with its libraries, but does not start its service
need_stopped() (
  if command -v "$1" >/dev/null; then return 0; fi
  policy=/usr/sbin/policy-rc.d
  if [ "$(id -u)" = 0 ] && [ ! -e "$policy" ]; then
    trap 'rm -f "$policy"' EXIT
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod +x "$policy"
  fi
  need "$1" "$2" "$1"
  if [ -d /run/systemd/system ]; then systemctl disable --quiet "$1"; fi
)

# For what is not a program on the PATH.
need_package() {
  echo "trireme: $1 is missing; trying to install it" >&2
  install_package "$1" || fail "the package $1 is missing and could not be installed"
  echo "trireme: installed $1" >&2
}

# need_without_service PROGRAM "what for" PACKAGE...: for a package that would start a service. Its program
# is copied to /usr/local/bin, and the package is not installed.
need_without_service() {
  local program=$1 purpose=$2 package download
  shift 2
  if command -v "$program" >/dev/null; then return 0; fi
  echo "trireme: $program is missing ($purpose); trying to take it from its package" >&2
  if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
    if [ -z "$apt_updated" ]; then apt-get update -qq && apt_updated=1; fi
    download=$(mktemp -d)
    # apt downloads as a user of its own.
    chown _apt "$download" || true
    for package in "$@"; do
      if (cd "$download" && apt-get download -qq "$package" && dpkg-deb --extract "$package"_*.deb . &&
        install -m 755 "usr/bin/$program" /usr/local/bin/); then break; fi
    done
    rm -rf "$download"
  fi
  command -v "$program" >/dev/null ||
    fail "$program is missing ($purpose) and could not be installed; install one of: $*"
}

# What real nodes need. `up` checks again, and names what is still missing.
need_node_programs() {
  PATH=$PATH:/usr/sbin:/sbin
  need containerd "it runs the nodes' containers" containerd
  need runc "containerd starts containers with it" runc
  need nft "it programs Services" nftables
  need conntrack "it removes stale connections of Services" conntrack
  need ip "it connects the nodes" iproute2
  [ -x /usr/lib/cni/bridge ] || [ -x /usr/libexec/cni/bridge ] || [ -x /opt/cni/bin/bridge ] ||
    need_package containernetworking-plugins
  if ! command -v busybox >/dev/null || ldd "$(command -v busybox)" >/dev/null 2>&1; then need_package busybox-static; fi
}
