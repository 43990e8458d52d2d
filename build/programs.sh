# shellcheck shell=bash
# Installs missing programs with apt-get, through sudo where needed, and otherwise names them. Sourced.

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; return; fi
  command -v sudo >/dev/null || return 1
  echo "trireme: running: sudo $*" >&2
  sudo "$@"
}

apt_updated=
install_package() {
  command -v apt-get >/dev/null || return 1
  if [ -z "$apt_updated" ]; then as_root apt-get update -qq && apt_updated=1; fi
  # A machine that has just booted is often installing its own updates.
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq -o DPkg::Lock::Timeout=600 --no-install-recommends "$@" >/dev/null
}

need_jdk() {
  local package
  if ! find_jdk >/dev/null; then
    echo "trireme: no JDK 25 found; trying to install one" >&2
    for package in openjdk-25-jdk-headless temurin-25-jdk; do
      if install_package "$package"; then echo "trireme: installed $package" >&2 && break; fi
    done
  fi
  require_jdk
  # Maven needs a Java to run on, and does not search all the places that find_jdk does.
  JAVA_HOME=$(find_jdk)
  export JAVA_HOME
}

# Distributions package an older Maven than the build needs.
need_build_programs() {
  need_jdk
  if ! command -v mvn >/dev/null || [[ $(mvn --version) =~ Apache\ Maven\ 3\.[0-9]\. ]]; then download_maven; fi
}

# Puts a Maven on the PATH without root. MVNW_REPOURL names a mirror, as for Maven's wrapper.
download_maven() {
  local version=3.10.3 sha256=2de8fb0ea3128cf57d070602a2aa05821647943e1e09bd36f29eb1f7b2bd935d
  local name=apache-maven-$version tools=${root:?}/target/tools
  local url=${MVNW_REPOURL:-https://repo.maven.apache.org/maven2}/org/apache/maven/apache-maven/$version/$name-bin.zip
  if [ ! -x "$tools/$name/bin/mvn" ]; then
    echo "trireme: downloading Maven $version to $tools" >&2
    mkdir -p "$tools"
    "$JAVA_HOME/bin/java" "$root/build/Download.java" "$url" "$sha256" "$tools/$name.zip" ||
      fail "Maven 3.10 is missing and could not be downloaded; put it on the PATH"
    (cd "$tools" && "$JAVA_HOME/bin/jar" xf "$name.zip" && rm "$name.zip" && chmod +x "$name/bin/mvn")
  fi
  PATH=$tools/$name/bin:$PATH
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

# need_stopped PACKAGE "what for" [PROGRAM]: installs the package with its libraries, but does not start its service
need_stopped() (
  if command -v "${3:-$1}" >/dev/null; then return 0; fi
  policy=/usr/sbin/policy-rc.d
  if command -v apt-get >/dev/null && [ ! -e "$policy" ] &&
    printf '#!/bin/sh\nexit 101\n' | as_root tee "$policy" >/dev/null; then
    trap 'as_root rm -f "$policy"' EXIT
    as_root chmod +x "$policy"
  fi
  need "${3:-$1}" "$2" "$1"
  if [ -d /run/systemd/system ]; then as_root systemctl disable --quiet "$1"; fi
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
  if command -v apt-get >/dev/null; then
    if [ -z "$apt_updated" ]; then as_root apt-get update -qq && apt_updated=1; fi
    download=$(mktemp -d)
    # apt downloads as a user of its own.
    [ "$(id -u)" != 0 ] || chown _apt "$download" || true
    for package in "$@"; do
      if (cd "$download" && apt-get download -qq "$package" && dpkg-deb --extract "$package"_*.deb . &&
        as_root install -m 755 "usr/bin/$program" /usr/local/bin/); then break; fi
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
  need_static_busybox
}

# It stores the copies of volumes. Debian 12's is too old.
need_restic() {
  local prefix=$root/target/tools/restic
  PATH=$prefix/bin:$PATH
  [ ! -x "$prefix/bin/restic" ] || return 0
  command -v micromamba >/dev/null || fail "micromamba is missing, so conda-forge's restic cannot be installed"
  micromamba create -q -y -p "$prefix" --override-channels -c conda-forge 'restic>=0.18' >&2
}

need_wireguard() {
  need wg "it configures WireGuard" wireguard-tools
  [ -d /sys/module/wireguard ] || need wireguard-go "it stands in for a kernel without WireGuard" wireguard-go
}

need_static_busybox() {
  if ! command -v busybox >/dev/null || ldd "$(command -v busybox)" >/dev/null 2>&1; then need_package busybox-static; fi
}

# need_unpacked DIRECTORY PACKAGE...: for packages that would change this machine if they were installed.
# Tests lay their files over /usr in namespaces of their own.
need_unpacked() {
  local directory=$1 package
  shift
  [ ! -d "$directory" ] || return 0
  echo "trireme: unpacking $* into $directory" >&2
  if [ -z "$apt_updated" ]; then as_root apt-get update -qq && apt_updated=1; fi
  rm -rf "$directory.new"
  mkdir -p "$directory.new/usr/lib"
  (cd "$directory.new" && apt-get download -qq -o APT::Sandbox::User=root "$@") || fail "cannot download $*"
  for package in "$directory.new"/*.deb; do dpkg-deb --extract "$package" "$directory.new"; done
  [ ! -d "$directory.new/lib" ] || cp -a "$directory.new/lib/." "$directory.new/usr/lib/"
  mv "$directory.new" "$directory"
}
