# shellcheck shell=bash
# The JVM options and class path of every command. Sourced by ./trireme and by a package's bin/trireme.
# It must work with the bash 3.2 of macOS, which lacks mapfile and takes an empty array for unset.

# The memory that this process may use, in MiB: the machine's, or the lowest limit of its cgroup and
# those above it (v2 or v1). Prints nothing where it cannot be read. TRIREME_SYSTEM_ROOT is for tests.
memory_mib() {
  local system=${TRIREME_SYSTEM_ROOT:-} bytes='' name value controllers path mount file
  if [ -r "$system/proc/meminfo" ]; then
    while read -r name value _; do
      [ "$name" != MemTotal: ] || bytes=$((value * 1024))
    done <"$system/proc/meminfo"
  else
    bytes=$(sysctl -n hw.memsize 2>/dev/null) || bytes=''
  fi
  [[ $bytes =~ ^[0-9]+$ ]] || return 0
  if [ -r "$system/proc/self/cgroup" ]; then
    while IFS=: read -r _ controllers path; do
      case ,$controllers, in
        ,,) mount=$system/sys/fs/cgroup file=memory.max ;;
        *,memory,*) mount=$system/sys/fs/cgroup/memory file=memory.limit_in_bytes ;;
        *) continue ;;
      esac
      while true; do
        if [ -r "$mount$path/$file" ] && read -r value <"$mount$path/$file" &&
          [[ $value =~ ^[0-9]{1,18}$ ]] && [ "$value" -lt "$bytes" ]; then bytes=$value; fi
        [[ $path == */* ]] || break
        path=${path%/*}
      done
    done <"$system/proc/self/cgroup"
  fi
  echo $((bytes >> 20))
}

# A server's default heap: a quarter of the memory, which the servers of a local cluster share, and
# between 1 and 31 GiB. It is never more than half of the memory: RocksDB and Netty are not in it.
default_server_heap() {
  local memory heap
  memory=$(memory_mib)
  [ -n "$memory" ] || { echo 1g; return 0; }
  heap=$((memory / 4))
  [ -z "${TRIREME_LOCAL_CLUSTER:-}" ] || heap=$((heap / 3))
  [ "$heap" -ge 1024 ] || heap=1024
  [ "$heap" -le 31744 ] || heap=31744 # A larger heap needs 64-bit references.
  [ "$heap" -le $((memory / 2)) ] || heap=$((memory / 2))
  echo "${heap}m"
}

# Memory: the heap grows only as far as it must and is given back when idle; the native parts
# (RocksDB, Netty, Ratis) have limits of their own in their configuration. A server's collector is G1: the
# serial one stops all of a large heap for longer than the others wait for a leader.
# Compiler: C2 inlines little. A write passes through much code once, so what counts is that all of it is
# compiled soon and small, not that each piece is at its best (docs/decisions/jvm.md).
tuning() {
  local common=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
    -XX:+UseCompactObjectHeaders -XX:+ExitOnOutOfMemoryError
    # TLS libraries put each key into a store in memory, and take it out again. To encrypt it there
    # protects nothing, and 10,000 rounds for each took a second of a start.
    -Dkeystore.pkcs12.keyPbeIterationCount=1)
  case $1 in
    server) common+=(-Xms64m "-Xmx${TRIREME_HEAP_MAX:-$(default_server_heap)}"
      -XX:+UseG1GC -XX:+UseTransparentHugePages
      # An array of half a region bypasses the young generation and starts a marking cycle. API objects are smaller.
      -XX:G1HeapRegionSize=4m
      # In a heap that grows on demand, the adaptive threshold keeps G1 marking without a break. What survives
      # two collections is in a cache, so copying it more often gains nothing.
      -XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=70 -XX:MaxTenuringThreshold=2
      # Collect more often before growing the heap, and return what is free.
      -XX:GCTimeRatio=4 -XX:MaxHeapFreeRatio=50 -XX:TrimNativeHeapInterval=30000
      -XX:MaxMetaspaceSize=192m -XX:ReservedCodeCacheSize=96m -Xss512k
      -XX:FreqInlineSize=50 -XX:MaxInlineLevel=4 -XX:InlineSmallCode=500
      # Leave the interpreter soon: C1 inlines little too, and a long compile queue does not raise its thresholds.
      -XX:C1MaxInlineLevel=3 -XX:C1MaxInlineSize=20 -XX:Tier3LoadFeedback=1000
      # C2 waits for 4,096 calls or 131,072 iterations of a trained method, so it takes less CPU from a start.
      -XX:Tier2InvokeNotifyFreqLog=12 -XX:Tier2BackedgeNotifyFreqLog=17
      # C1 skips what a start calls only a few times, and code spends less time in the slow profiling tier.
      -XX:Tier0InvokeNotifyFreqLog=8 -XX:Tier4InvocationThreshold=2000 -XX:Tier4CompileThreshold=6000
      # By default, methods that were rare in the AOT training need 100 to 250 times as many calls to be compiled.
      -XX:+UnlockDiagnosticVMOptions -XX:Tier0ProfileDelayFactor=1 -XX:Tier2ProfileDelayFactor=10
      # A compiler scans its whole queue for each task. Drop what a start called and no longer calls, up to 20,000 calls.
      -XX:TieredOldPercentage=10000
      # Keep the machine code of what has not run for a while, or each burst of work begins cold.
      -XX:NmethodSweepActivity=0
      # Netty's leak detection takes stack traces, and its wrappers make calls on buffers polymorphic.
      -Dio.netty.leakDetection.level=disabled
      # Only code that C2 has compiled uses the processor's AES instructions, and Secrets and the archive need them at once.
      # The compile queue is matched against these for each task, which is slow with a wildcard in a class name.
      -XX:CompileCommand=quiet
      '-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.'{GCTR,GHASH,GaloisCounterMode,CounterMode}'::*,0.005')
      # Below four cores the JVM has one C2 thread, which gets too small a share of them under load.
      [ "$(nproc 2>/dev/null || echo 4)" -ge 4 ] || common+=(-XX:CICompilerCount=3 -XX:-UseDynamicNumberOfCompilerThreads)
      # A method that C2 did not compile in training gets there very late, and training is short.
      [ -z "${TRIREME_AOT_OUTPUT:-}" ] ||
        common+=(-XX:Tier4InvocationThreshold=600 -XX:Tier4MinInvocationThreshold=100 -XX:Tier4CompileThreshold=2000) ;;
    # An agent runs on every node, so resident memory counts most: a small young generation, a heap that
    # shrinks after a full collection, machine code only for what is hot, one Netty arena of small chunks,
    # and freed native memory returned.
    agent) common+=(-Xms16m "-Xmx${TRIREME_HEAP_MAX:-512m}" -Xmn6m -XX:+UseSerialGC
      -XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=30 -XX:-ShrinkHeapInSteps
      -XX:TieredStopAtLevel=1 -XX:CICompilerCount=1 -XX:CompileThresholdScaling=8
      -XX:ReservedCodeCacheSize=32m -Xss512k
      -XX:TrimNativeHeapInterval=30000 -XX:-UsePerfData -Djdk.virtualThreadScheduler.parallelism=4
      -Dio.netty.allocator.type=pooled -Dio.netty.allocator.numDirectArenas=1
      -Dio.netty.allocator.numHeapArenas=0 -Dio.netty.allocator.maxOrder=5
      -Dio.grpc.netty.useCustomAllocator=false -Dio.netty.jfr.enabled=false) ;;
    hollow-nodes) common+=(-Xms16m "-Xmx${TRIREME_HEAP_MAX:-512m}" -XX:+UseSerialGC -XX:TieredStopAtLevel=1) ;;
    # Its disk faults keep the servers' files in the heap.
    chaos) common+=(-Xms16m "-Xmx${TRIREME_HEAP_MAX:-4g}" -XX:+UseSerialGC -XX:TieredStopAtLevel=1) ;;
    # These generate RSA keys, or hash and encrypt a large file, which is slow without C2. Nothing else in them repays it.
    up | init | pki | store | backup | recover | upgrade) common+=(-Xms8m -Xmx2g -XX:+UseSerialGC -XX:MaxInlineLevel=2
      -XX:Tier4InvocationThreshold=500000 -XX:Tier4CompileThreshold=1500000 -XX:Tier4BackEdgeThreshold=4000000
      -XX:CompileCommand=quiet '-XX:CompileCommand=CompileThresholdScaling,java.math.BigInteger::*ontgomery*,0.001'
      '-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.'{GCTR,GHASH,GaloisCounterMode,CounterMode}'::*,0.001') ;;
    # It ends within a second: it needs no collection, and none of the methods that the training of `up` compiled.
    status) common+=(-Xms64m -Xmn48m -Xmx2g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData
      -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining)
      # Huge pages spare it page faults. The JVM prints a warning where they are off, and lacks the option on macOS.
      ! grep -qs '\[madvise]' /sys/kernel/mm/transparent_hugepage/enabled || common+=(-XX:+UseTransparentHugePages) ;;
    # The largest add-on or history takes hundreds of MiB as trees. A heap costs nothing until it is used.
    *) common+=(-Xms8m -Xmx2g -XX:+UseSerialGC -XX:TieredStopAtLevel=1) ;;
  esac
  # Whatever is wanted besides; the last of two that contradict each other counts.
  local more wanted=${TRIREME_JAVA_OPTIONS:-}
  [ "$1" != server ] || wanted+=" ${TRIREME_SERVER_JAVA_OPTIONS:-}"
  read -ra more <<<"$wanted"
  printf '%s\n' "${common[@]}" ${more[@]+"${more[@]}"}
}

# jvm_options COMMAND AOT_DIRECTORY [SUBCOMMAND]
jvm_options() {
  # The JVM's own warnings would go to standard output, and so into a redirected kubeconfig or JSON.
  local aot=$2 common=(-Xlog:disable -Xlog:all=warning:stderr)
  if [ -n "${TRIREME_LOG_FILE:-}" ]; then
    common+=("-Dtrireme.log.file=$TRIREME_LOG_FILE" -Dlogback.configurationFile=logback-file.xml)
  elif [ "$1" = server ] || [ "$1" = agent ] || [ "$1" = hollow-nodes ] || [ "$1" = balancer ] || [ "$1" = haproxy ] ||
    [ "${3:-}" = run-tasks ]; then
    local format=console
    # A terminal can inherit the variable, so compare it with the standard output.
    if [ -n "${JOURNAL_STREAM:-}" ] && [ "$JOURNAL_STREAM" = "$(stat -Lc %d:%i /proc/$$/fd/1)" ]; then format=journal; fi
    [ "${TRIREME_LOG_FORMAT:-}" != json ] || format=json
    common+=("-Dlogback.configurationFile=logback-$format.xml")
  fi
  [ -z "${TRIREME_LOG_LEVEL:-}" ] || common+=("-Dtrireme.log.level=$TRIREME_LOG_LEVEL")
  # The JVM silently ignores a cache that is damaged or was created with another JDK or other jars.
  local role=command
  case $1 in
    server | agent | hollow-nodes | balancer) role=$1 ;;
    help | --help | -h) [ -n "${3:-}" ] || role=none ;; # It prints a text sooner than a cache is mapped.
  esac
  if [ -n "${TRIREME_AOT_OUTPUT:-}" ]; then
    common+=("-XX:AOTCacheOutput=$TRIREME_AOT_OUTPUT/$role.aot")
  elif [ -f "$aot/$role.aot" ]; then
    common+=("-XX:AOTCache=$aot/$role.aot" '-Xlog:aot*=off,cds*=off:stderr')
  fi
  printf '%s\n' "${common[@]}"
  tuning "$1"
}

# class_path COMMAND LIB. An AOT cache needs the same order of jars in every locale.
class_path() {
  local LC_ALL=C jar path=
  for jar in "$2"/*.jar; do
    case $1:${jar##*/} in
      # The JVM keeps the index of every jar in its heap, so an agent does without the servers' large ones.
      agent:ratis-* | agent:rocksdbjni-* | agent:bc*-jdk18on-* | agent:software.amazon.*) ;;
      # No AOT cache takes picocli's Java 5 classes, and the JVM opens every jar before the one that has a class.
      *:picocli-*) path=:$jar$path ;;
      *) path+=:$jar ;;
    esac
  done
  echo "${path#:}"
}

# kubelet_name LIB JAVA: a link to Java named kubelet, so that an agent's command line can be run again as it is.
# A package has one. A checkout gets one, unless it is read-only.
kubelet_name() {
  local link=${2%/*}/kubelet
  [ "$link" -ef "$2" ] || link=${1%/*}/kubelet
  [ "$link" -ef "$2" ] || ln -sfn "$2" "$link" 2>/dev/null || link=kubelet
  echo "$link"
}

# launch HOME LIB AOT_DIRECTORY JAVA [JVM_OPTION...] -- [ARGUMENT...]
launch() {
  local home=$1 lib=$2 aot=$3 java=() options=() option
  shift 3
  while [ "$1" != -- ]; do java+=("$1"); shift; done
  shift
  local command=${1:-help}
  # Java takes the encoding of paths and arguments from the locale. The C locale of cron and systemd has only ASCII,
  # and a locale that is not installed, as after an ssh login, counts as C.
  case $OSTYPE:${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in linux*:C | linux*:POSIX | linux*[Uu][Tt][Ff]*) export LC_ALL=C.UTF-8 ;; esac
  # glibc would keep up to eight arenas per core, each with free memory of its own.
  [ "$command" != agent ] || export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-2}
  while IFS= read -r option; do options+=("$option"); done < <(jvm_options "$command" "$aot" "${2:-}")
  # Add-ons such as Longhorn look for a process named kubelet.
  local name=${java[0]} no_kubelet=' --disable[= ]([a-z-]+,)*kubelet'
  [[ $command != agent || $* =~ $no_kubelet ]] || name=$(kubelet_name "$lib" "${java[0]}")
  local main=Trireme
  [[ $command != up || -z ${TRIREME_AOT_OUTPUT:-} ]] || main=CommandTraining
  exec -a "$name" "${java[@]}" "-Dtrireme.home=$home" "-Dtrireme.launcher=$home/trireme" "${options[@]}" \
    -cp "$(class_path "$command" "$lib")" "io.trireme.deploy.$main" "$@"
}
