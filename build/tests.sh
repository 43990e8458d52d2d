# shellcheck shell=bash
# The command `./trireme test`. Sourced; its functions run in the root of the checkout.

test_help() {
  cat <<'HELP'
Usage: ./trireme test [--quick] [MAVEN_ARGUMENT...]
Runs the tests that this user can run, and names those that it left out.

  --quick   unit tests only; needs a JDK 25 and nothing else

Without --quick it needs Linux, and installs missing programs. As root it runs all that CI runs.
HELP
}

need_test_programs() {
  PATH=$PATH:/usr/sbin:/sbin
  need kubectl "tests drive the real kubectl" kubectl kubernetes-client
  need etcdctl "tests drive the real etcdctl" etcd-client
  need_without_service etcd "tests import its snapshots" etcd-server
  need openssl "tests inspect certificates" openssl
  need gcc "tests build a library that delays fsync" build-essential gcc
  need setsid "it starts servers that outlive a command" util-linux
  need dig "tests query the cluster's DNS" bind9-dnsutils
  need ps "tests need the kill program of its package" procps
  need_stopped haproxy "tests configure a real HAProxy"
  need dpkg-deb "tests verify packages" dpkg
  need rpmbuild "tests verify packages" rpm rpm-build
  need cpio "tests unpack an rpm" cpio
  need shellcheck "it checks the shell scripts" shellcheck
  need node "it checks the console's JavaScript" nodejs
  need npm "it installs ESLint and TypeScript" npm
  need chromium "tests open the console in it" chromium
  need chromedriver "tests drive Chromium with it" chromium-driver
  need curl "tests call an S3 server and an Ingress with it" curl
  need_static_busybox
  [ "$(id -u)" = 0 ] || return 0
  need_node_programs
  need slirp4netns "tests give nodes an uplink" slirp4netns
  need_without_service prometheus "tests scrape a cluster with it" prometheus
  need_without_service promtool "it tests the alerts" prometheus promtool
}

need_add_on_programs() {
  need_without_service docker-registry "tests pull images from it" docker-registry
  compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || need_stopped postgresql "tests fail a database over" pg_ctlcluster
  need_stopped patroni "tests let it elect a primary"
  need_from_conda_forge kube-apiserver kubernetes-server
  need_from_conda_forge kube-controller-manager kubernetes-server
  need_from_conda_forge traefik traefik
  need_from_conda_forge minio minio-server
  need_from_conda_forge helm kubernetes-helm
}

# need_from_conda_forge PROGRAM PACKAGE
need_from_conda_forge() {
  PATH=$PATH:$PWD/target/tools/$1/bin
  if command -v "$1" >/dev/null; then return 0; fi
  command -v micromamba >/dev/null || fail "$1 is missing; put it on the PATH, or install micromamba"
  micromamba create -q -y -p "$PWD/target/tools/$1" -c conda-forge "$2"
}

lint() {
  (cd server && npm ci --ignore-scripts --no-audit --no-fund && npm test)
  find trireme .ci build deploy/packaging ./*/src -type f \
    \( -name '*.sh' -o ! -path '*/src/*' -perm -u+x \) -exec shellcheck -x {} +
}

# left_out REASON TEXT FIND_ARGUMENT...: names the test classes whose sources or reports contain the text
left_out() {
  local reason=$1 text=$2 classes
  shift 2
  # grep fails if nothing matches.
  classes=$(find "$@" -exec grep -lF "$text" {} + || true)
  [ -n "$classes" ] || return 0
  echo "trireme: left out, in whole or in part, $reason:"
  sed -E 's/(\$[^/]*)?\.[a-z]+$//; s/.*[./]//' <<<"$classes" | sort -u | xargs | fold -s -w 100 | sed 's/^/  /'
}

run_tests() {
  local argument quick='' status=0 sources='*.java' maven=(mvn -B -ntp -T 2 verify) groups=''
  for argument; do
    case $argument in
      -h | --help) test_help; return ;;
      --quick) quick=1 sources='*Test.java' ;;
      -Dgroups=*) groups="(${argument#*=})" groups=${groups//,/|} ;;
      *) maven+=("$argument") ;;
    esac
  done
  [ -n "$quick" ] || [ "$(uname)" = Linux ] || fail "these tests need Linux; run: ./trireme test --quick"
  if [ -n "$quick" ]; then
    need_jdk
    command -v mvn >/dev/null || download_maven
    # The distribution that a local cluster runs on stays as it is.
    maven+=(-Dquick -DskipITs -Dsimulation.seeds=200 "-Ddist=$PWD/deploy/target/quick-dist")
    groups="${groups:+$groups&}!root&!linux"
  else
    need_build_programs
    need_test_programs
    [[ $groups != *add-ons* ]] || need_add_on_programs
    [[ $groups != *systemd* ]] || [ "$(id -u)" != 0 ] || need mmdebstrap "it builds Debian machines" mmdebstrap
    # Debian has no S3 server, and not everybody has micromamba.
    PATH=$PATH:$PWD/target/tools/minio/bin
    (need_from_conda_forge minio minio-server) || groups="${groups:+$groups&}!minio"
    lint
    [ "$(id -u)" = 0 ] || groups="${groups:+$groups&}!root"
  fi
  mkdir -p target
  touch target/tests-started
  # The store's tests mostly wait, so other modules are built beside them. Maven warns that the
  # toolchains plugin does not call itself thread-safe; what it shares between modules is.
  "${maven[@]}" ${groups:+"-Dgroups=$groups"} || status=$?

  left_out "because the recordings of Kubernetes are not in the repository (docs/testing.md)" \
    'no recordings' . -maxdepth 4 -name 'TEST-*.xml' -newer target/tests-started
  if [[ $groups == *'!root'* ]]; then
    left_out "because namespaces, mounts and containers need root" '@Tag("root")' ./*/src/test -name "$sources"
  fi
  if [[ $groups == *'!minio'* ]]; then
    left_out "because minio is missing, and micromamba did not install it" '@Tag("minio")' ./*/src/test -name "$sources"
  fi
  if [ -n "$quick" ]; then
    left_out "because they need Linux or another program" '@Tag("linux")' ./*/src/test -name "$sources"
    echo "trireme: left out to save time: integration tests (*IT), linters and most simulation seeds"
  fi
  echo "trireme: the long suites run in .ci/nightly"
  return "$status"
}
