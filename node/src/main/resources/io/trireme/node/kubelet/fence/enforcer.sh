#!/usr/bin/env bash
# Kills each fenced pod whose deadline has passed, whatever becomes of the agent and the runtime.
#   enforcer.sh CGROUP_MOUNT HIERARCHY
# Its files are in the working directory, and times are milliseconds since boot:
#   deadlines   from the agent: the watchdog device or an empty line, then lines of "TIME POD_UID CGROUP"
#   heartbeat   to the agent: "PID TIME PROBLEM"; empty after an orderly exit
# The loop uses only builtins, so it works on a machine that cannot start a process or read its disk.
set -u
shopt -s globstar nullglob
mount=$1 hierarchy=$2
lines=() watchdog='' problem='' stopping='' first=1
trap 'stopping=1' TERM INT
trap '' HUP PIPE

# Leave the agent's cgroup, because systemd kills all of it when the agent stops.
for root in "$mount" "$mount/systemd" "$mount/unified"; do
  if [ -e "$root/cgroup.procs" ]; then
    { mkdir -p "$root/trireme-fence" && echo $$ >"$root/trireme-fence/cgroup.procs"; } || exit 1
  fi
done
[ -p timer ] || mkfifo timer || exit 1
exec 8<>timer 2>/dev/null
echo -1000 >/proc/self/oom_score_adj

# Kills the processes of a cgroup and of those below it. Succeeds if there were any.
kill_cgroup() {
  local file pid pids found=1
  for file in "$1"/**/cgroup.procs; do
    # Read it all first. `read` seeks, and in a list that has changed it would find the tail of a pid.
    mapfile -t pids <"$file" || continue
    for pid in "${pids[@]}"; do
      found=0
      [ "$pid" = 0 ] || kill -KILL "$pid" # 0 is a process of another PID namespace
    done
  done
  if [ $found = 0 ] && [ -e "$1/cgroup.kill" ]; then echo 1 >"$1/cgroup.kill"; fi
  return $found
}

start_watchdog() {
  if [ -n "$watchdog" ] || [ -z "${lines[0]:-}" ]; then return; fi
  problem="the fence's enforcer cannot open the watchdog ${lines[0]}; does another program use it?"
  if [ -e "${lines[0]}" ] && exec 9>>"${lines[0]}"; then watchdog=1 problem=''; fi
}

stop_watchdog() {
  if [ -n "$watchdog" ]; then
    printf V >&9
    exec 9>&-
  fi
  watchdog='' problem=''
}

while :; do
  read -r now _ </proc/uptime
  now=$((10#${now/./} * 10))
  # Without the file, the last deadlines hold.
  mapfile -t lines <deadlines
  valid='' survivors='' present=''
  for line in "${lines[@]:1}"; do
    # Any other line, even an empty one, could stand for all processes of the machine.
    [[ $line == [0-9]*' '*' kubepods'*[/-]pod?* ]] || continue
    cgroup=$hierarchy/${line##* }
    if [ -z "$stopping" ] && [ "${line%% *}" -gt "$now" ]; then
      valid=1
    elif [ -d "$cgroup" ]; then
      present=1
      if kill_cgroup "$cgroup"; then survivors=1; fi
    fi
  done

  # The watchdog runs only while a fenced pod may run. A killed enforcer may have left it running.
  if [ -n "$valid$first" ]; then start_watchdog; fi
  if [ -z "$valid$survivors" ]; then
    stop_watchdog
  elif [ -n "$watchdog" ] && [ -z "$survivors" ]; then
    printf . >&9
  fi

  if [ -n "$valid$present$first" ]; then used=$now; fi
  first=''
  # After a minute without anything to guard, the agent has probably been uninstalled.
  if [ -z "$valid$survivors" ] && { [ -n "$stopping" ] || [ ${#lines[@]} -le 1 ] || ((now - used > 60000)); }; then
    : >heartbeat
    exit 0
  fi
  printf '%s\n' "$$ $now $problem" 1<>heartbeat
  read -r -t 0.2 -u 8 _
done
