# shellcheck shell=bash
# The command `./trireme test`. Sourced; its functions run in the root of the checkout.

results=target/tests
# Nightly steps share the programs in target/tools, so all must ask for one version.
kubernetes_version=1.34

test_help() {
  cat <<'HELP'
Usage: ./trireme test [--quick] [MODULE...] [MAVEN_OPTION...]
Runs the tests that this user can run, and names those that it left out.

  --quick   unit tests only; needs a JDK 25 and nothing else
  MODULE    only this module's tests, such as raft-store, without the formatter and the linters

Without --quick it needs Linux, and installs missing programs. As root it runs all that CI runs.
The logs and the time of each test class are in target/tests.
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
  need script "it gives a command a terminal" bsdutils
  need dig "tests query the cluster's DNS" bind9-dnsutils
  need ps "tests need the kill program of its package" procps
  need_stopped haproxy "tests configure a real HAProxy"
  need dpkg-deb "tests verify packages" dpkg
  need rpmbuild "tests verify packages" rpm rpm-build
  need cpio "tests unpack an rpm" cpio
  need shellcheck "it checks the shell scripts" shellcheck
  need_node_js
  need chromium "tests open the console in it" chromium
  need chromedriver "tests drive Chromium with it" chromium-driver
  need curl "tests call an S3 server and an Ingress with it" curl
  need /lib/systemd/systemd-journal-remote "tests write a journal for the real journalctl" systemd-journal-remote
  need_static_busybox
  need_restic
  [ "$(id -u)" = 0 ] || return 0
  need_node_programs
  need slirp4netns "tests give nodes an uplink" slirp4netns
  need_wireguard
  need tcpdump "tests capture the packets between nodes" tcpdump
  need_without_service prometheus "tests scrape a cluster with it" prometheus
  need_without_service promtool "it tests the alerts" prometheus promtool
  need_host_packages
}

# It checks the console's JavaScript. Distributions package an older one.
need_node_js() {
  PATH=$PWD/target/tools/node/bin:$PATH
  if node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' 2>/dev/null; then return 0; fi
  command -v micromamba >/dev/null || fail "Node.js 26 is missing; put it on the PATH, or install micromamba"
  micromamba create -q -y -p "$PWD/target/tools/node" -c conda-forge nodejs=26
  hash -r
}

# Tests try the manual's firewall commands, and the exemption from needrestart.
need_host_packages() {
  local package
  for package in dbus-daemon iptables python3-{firewall,nftables} \
    lib{intl,module-find,proc-processtable,sort-naturally,term-readkey}-perl; do
    dpkg-query --status "$package" 2>/dev/null | grep -q '^Status: .* installed' || need_package "$package"
  done
  need_unpacked "$PWD/target/tools/host-packages" firewalld ufw needrestart
}

need_add_on_programs() {
  need_without_service docker-registry "tests pull images from it" docker-registry
  compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || need_stopped postgresql "tests fail a database over" pg_ctlcluster
  need_stopped patroni "tests let it elect a primary"
  # Patroni's etcd client needs this for TLS, but its package does not depend on it.
  /usr/bin/python3 -c 'import idna' 2>/dev/null || install_package python3-idna || fail "python3-idna could not be installed"
  need_from_conda_forge kube-apiserver "kubernetes-server=$kubernetes_version"
  need_from_conda_forge kube-controller-manager "kubernetes-server=$kubernetes_version"
  need_from_conda_forge traefik traefik
  need_from_conda_forge minio minio-server
  need_from_conda_forge helm kubernetes-helm
}

need_operator_programs() {
  need git "Argo CD deploys commits" git
  # Debian's Prometheus has no Kubernetes discovery.
  need_from_conda_forge argocd argocd-cli redis-server prometheus
}

need_kubeadm_programs() {
  local program
  for program in kube-{apiserver,controller-manager,scheduler}; do need_from_conda_forge "$program" "kubernetes-server=$kubernetes_version"; done
  for program in kubeadm kubelet kube-proxy; do need_from_conda_forge "$program" "kubernetes-node=$kubernetes_version"; done
  need_from_conda_forge coredns coredns
}

# need_from_conda_forge PROGRAM PACKAGE...
need_from_conda_forge() {
  PATH=$PATH:$PWD/target/tools/$1/bin
  if command -v "$1" >/dev/null; then return 0; fi
  command -v micromamba >/dev/null || fail "$1 is missing; put it on the PATH, or install micromamba"
  micromamba create -q -y -p "$PWD/target/tools/$1" -c conda-forge "${@:2}"
}

# left_out REASON TEXT FIND_ARGUMENT...: names the test classes whose sources contain the text
left_out() {
  local reason=$1 text=$2 classes
  shift 2
  # grep fails if nothing matches.
  classes=$(find "$@" -exec grep -lF "$text" {} + || true)
  [ -n "$classes" ] || return 0
  echo "trireme: left out, in whole or in part, $reason:"
  sed -E 's/(\$[^/]*)?\.[a-z]+$//; s/.*[./]//' <<<"$classes" | sort -u | xargs | fold -s -w 100 | sed 's/^/  /'
}

# start STEP COMMAND...: runs build/step in the background, as a process group that stop_steps can end.
# Linux shares the CPU among sessions first, so in a session of its own a step is not starved by another's threads.
start() {
  touch "$results/$1.counts" "$results/$1.failed" # until the step has succeeded
  if command -v setsid >/dev/null; then
    # A background job would ignore these signals, and tests send them.
    (trap - INT QUIT && exec setsid build/step "$results" "$@") </dev/null 9>&- &
  else
    set -m
    build/step "$results" "$@" </dev/null 9>&- &
    set +m
  fi
}

# Waits until the tests' JVMs have stopped their clusters, for a minute at most.
stop_steps() {
  local group running deadline=$((SECONDS + 60))
  running=$(jobs -p)
  for group in $running; do kill -- "-$group" 2>/dev/null || true; done
  for group in $running; do
    while kill -0 -- "-$group" 2>/dev/null && [ "$SECONDS" -lt "$deadline" ]; do sleep 0.2; done
    kill -KILL -- "-$group" 2>/dev/null || true
  done
}

succeeded() { [ ! -e "$results/$1.failed" ]; }

# finish STATUS: prints the last line and exits. A step that failed without a failed test counts as one failure.
finish() {
  local file step passed=0 failed=0 skipped=0 run bad left before
  stop_steps
  for file in "$results"/*.counts; do
    [ -e "$file" ] || continue
    step=$(basename "$file" .counts) before=$failed
    while read -r run bad left; do
      passed=$((passed + run - bad - left)) failed=$((failed + bad)) skipped=$((skipped + left))
    done <"$file"
    if succeeded "$step"; then continue; fi
    [ "$failed" != "$before" ] || failed=$((failed + 1))
    echo "trireme: FAILED: $step; see $results/$step.log"
    head -n 50 "$results/$step.failed"
  done
  [ "$1" = 0 ] || [ "$failed" != 0 ] || failed=1
  echo "trireme: took $((SECONDS / 60)) min $((SECONDS % 60)) s; the logs and times are in $results"
  echo "$passed passed, $failed failed, $skipped skipped"
  exit $(($1 ? $1 : failed > 0))
}

# The tests' servers need the AOT caches only to start quickly, so they are trained briefly. The distribution
# then does not count as built, and the next `./trireme up` trains them in full.
update_distribution() {
  [ -d "${dist:?}.new" ] || return 0
  if [ -f "$dist/aot/server.aot" ] && diff -r "$dist/lib" "$dist.new/lib" >/dev/null &&
    [ -z "$(find "$dist/lib" "$JAVA_HOME/release" build/train deploy/packaging/launch.sh -newer "$dist/aot")" ]; then
    rm -rf "$dist.new"
    [ ! -f "$dist/.built" ] || touch "$dist/.built"
  else
    replace_distribution
    start aot-caches build/train ./trireme "$dist/aot" "$results/training.log" 3
  fi
}

# The functions below use the variables of run_tests.

exclude() { groups="${groups:+$groups&}!$1"; }

all_modules() { sed -n 's|.*<module>\(.*\)</module>.*|\1|p' pom.xml; }

is_selected() { [[ -z $selected || ,$selected, == *,$1,* ]]; }

# start_build DIRECTORY_OF_THE_DISTRIBUTION
start_build() {
  start build "${maven[@]}" -T 2 -DskipTests -DskipITs -Dformat.skip -Daot.skip "-Ddist=$1" verify
}

# start_lane NAME unit|integration MODULES [TAGS]: tests module after module, whether or not the earlier ones passed.
# MODULES is a pattern for grep.
start_lane() {
  local module marked='' tags=$groups${groups:+${4:+&}}${4:-} goals=(surefire:test)
  [ "$2" = unit ] || goals=(failsafe:integration-test failsafe:verify)
  for module in $(all_modules); do
    rm -f "$module/target/lanes/$1"
    if is_selected "$module" && grep -qxE "$3" <<<"$module"; then
      mkdir -p "$module/target/lanes" && touch "$module/target/lanes/$1"
      marked=1
    fi
  done
  [ -z "$marked" ] || start "$1" "${maven[@]}" -Pbuilt --fail-never "-Dlane=$1" "-DtempDir=surefire-$1" \
    ${tags:+"-Dgroups=$tags"} test-compile "${goals[@]}"
}

# all_but MODULES: the pattern of the other modules
all_but() { all_modules | grep -vxE "$1" | paste -s -d '|' -; }

# These two lanes are about equally long.
start_unit_lanes() {
  local first='common|raft-store|api-machinery|serving|apiserver|client|leader-election|data-protection'
  start_lane unit-1 unit "$first"
  start_lane unit-2 unit "$(all_but "$first")"
}

run_quick_tests() {
  need_build_programs
  maven+=(-Dquick -Dsimulation.seeds=200)
  exclude root
  exclude linux
  # The distribution that a local cluster runs on stays as it is.
  begin_build
  start_build "$PWD/deploy/target/quick-dist"
  wait
  end_build
  succeeded build || exit 1
  start_unit_lanes
  wait
}

need_programs_of_groups() {
  need_test_programs
  [[ $groups != *add-ons* ]] || need_add_on_programs
  [[ $groups != *operators* ]] || need_operator_programs
  [[ $groups != *kubeadm* ]] || need_kubeadm_programs
  [[ $groups != *systemd* ]] || [ "$(id -u)" != 0 ] || need_from_conda_forge traefik traefik
  [[ "${maven[*]} " != *'-Ddifferential.apiserver=kube-apiserver '* ]] ||
    need_from_conda_forge kube-apiserver "kubernetes-server=$kubernetes_version"
  [[ $groups != *systemd* && $groups != *kubeadm* && $groups != *ceph* && $groups != *arm64* ]] || [ "$(id -u)" != 0 ] || need mmdebstrap "it builds Debian machines" mmdebstrap
  # Debian has no S3 server and no Helm, and not everybody has micromamba.
  PATH=$PATH:$PWD/target/tools/minio/bin:$PWD/target/tools/helm/bin
  [[ $groups == *'!helm'* ]] || (need_from_conda_forge helm kubernetes-helm) ||
    echo "trireme: the tests of charts will fail without helm; -Dgroups='!helm' leaves them out" >&2
  (need_from_conda_forge minio minio-server) || exclude minio
  [ "$(id -u)" = 0 ] || exclude root
}

run_all_tests() {
  need_build_programs
  begin_build
  # Error Prone runs for minutes, which repays the optimizing compiler that .mvn/jvm.config turns off.
  MAVEN_OPTS="-XX:TieredStopAtLevel=4 -XX:FreqInlineSize=50 -XX:MaxInlineLevel=6 -XX:InlineSmallCode=500 ${MAVEN_OPTS:-}" \
    start_build "$dist.new"
  [ -n "$selected" ] || start format "${maven_in_root[@]}" -N validate
  need_programs_of_groups
  [ -n "$selected" ] || start lint build/lint
  wait
  succeeded build || exit 1
  update_distribution
  end_build
  export TRIREME_NO_BUILD=1
  start_unit_lanes
  start_lane others integration "$(all_but 'raft-store|deploy|chaos-tests')"
  wait
  if [ -e "$results/aot-caches.failed" ]; then tail -n 20 "$results/training.log" | cut -c -300 || true; fi
  # Real servers have timeouts and hold elections in real time, so each of these runs beside nothing.
  start_lane servers integration deploy '!elections'
  wait
  start_lane store integration raft-store
  wait
  start_lane elections integration deploy elections
  wait
  start_lane processes integration chaos-tests
  wait
}

name_left_out() {
  local sources="*${quick:+Test}.java"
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
  echo "trireme: the long suites, and the replays of Kubernetes' recorded responses, run in .ci/nightly"
}

run_tests() {
  local quick='' selected='' groups='' maven=(mvn -B -ntp -Dstyle.color=never)
  local maven_in_root=("${maven[@]}")
  while [ $# != 0 ]; do
    case $1 in
      -h | --help) test_help; return ;;
      --quick) quick=1 ;;
      -q | --quiet) ;; # The results are read from Maven's output.
      -Dgroups=*) groups="(${1#*=})" groups=${groups//,/|} ;;
      -pl | --projects | -rf | --resume-from) [ $# -gt 1 ] || fail "$1 needs a module"; maven+=("$1" "$2"); shift ;;
      -P | -T | -D) [ $# -gt 1 ] || fail "$1 needs a value"; maven+=("$1$2") maven_in_root+=("$1$2"); shift ;;
      -pl* | --projects=* | --resume-from=*) maven+=("$1") ;;
      -*) maven+=("$1") maven_in_root+=("$1") ;;
      *) grep -qxF -- "${1%/}" <<<"$(all_modules)" || fail "there is no module $1, only: $(all_modules | xargs)"
        selected=${selected:+$selected,}${1%/} ;;
    esac
    shift
  done
  [ -z "$selected" ] || maven+=(-pl "$selected" -am)
  [ -n "$quick" ] || [ "$(uname)" = Linux ] || fail "these tests need Linux; run: ./trireme test --quick"
  rm -rf "$results"
  mkdir -p "$results"
  printf 'step\tmodule\tclass\tseconds\tended after\tbusy CPU seconds of the machine\n' >"$results/times.tsv"
  trap 'finish $?' EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 143' TERM
  if [ -n "$quick" ]; then run_quick_tests; else run_all_tests; fi
  name_left_out
}
