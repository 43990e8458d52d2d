#!/usr/bin/env bash
# Kills each fenced pod whose deadline has passed, whatever becomes of the agent and the runtime.
#   enforcer.sh CGROUP_MOUNT HIERARCHY
# Its files are in the working directory, and times are milliseconds since boot:
#   deadlines   from the agent: the watchdog device or an empty line, then lines of "TIME POD_UID CGROUP"
#   guards      from the agent: "TIMEOUT DEVICE", then the uids of pods with staged volumes. Their deadline starves that watchdog
#   armed       to the agent: "TIME DEVICE" of the last feeding, or "failed DEVICE"; empty while the watchdog is stopped
#   heartbeat   to the agent: "PID TIME PROBLEM"; empty after an orderly exit
# The loop uses only builtins, so it works on a machine that cannot start a process or read its disk.
set -u
shopt -s globstar nullglob
mount=$1 hierarchy=$2
lines=() guards=() open='' fed=0 problem='' stopping='' first=1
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
# A nice value counts only inside a cgroup.
[ ! -e "$mount/trireme-fence/cpu.weight" ] || echo 1000 >"$mount/trireme-fence/cpu.weight"

read_clock() {
  read -r clock _ </proc/uptime
  clock=$((10#${clock/./} * 10))
}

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

# Opening the device starts and feeds it. Closing feeds it too, and stops it only after a V.
open_watchdog() {
  if [ -z "$open" ] && [ -e "$running" ] && exec 9>>"$running"; then open=1; fi
  [ -n "$open" ]
}

close_watchdog() {
  exec 9>&-
  open=''
}

stop_watchdog() {
  problem=''
  if [ -n "$running" ] && open_watchdog; then
    printf V >&9
    close_watchdog
    : >armed
    running=''
  fi
}

start_watchdog() {
  if [ "$running" != "$1" ]; then
    stop_watchdog
    running=$1
    echo "0 $running" 1<>armed
  fi
  problem=''
  open_watchdog && return
  echo "failed $running" 1<>armed
  if [ -n "$named" ]; then problem="the fence's enforcer cannot open the watchdog $named; does another program use it?"; fi
  return 1
}

# The device whose timer may run. A killed enforcer leaves it running.
running=''
read -r _ running <armed || read -r running <deadlines

while :; do
  read_clock
  now=$clock
  # Without the file, the last deadlines hold.
  mapfile -t lines <deadlines
  mapfile -t guards <guards
  named=${lines[0]:-} valid='' survivors='' present='' guarded='' overdue=''
  for line in "${lines[@]:1}"; do
    # Any other line, even an empty one, could stand for all processes of the machine.
    [[ $line == [0-9]*' '*' kubepods'*[/-]pod?* ]] || continue
    cgroup=$hierarchy/${line##* } rest=${line#* }
    if [[ " ${guards[*]:1} " == *" ${rest%% *} "* ]]; then
      # The earliest deadline of a guard.
      if [ -z "$guarded" ] || [ "${line%% *}" -lt "$guarded" ]; then guarded=${line%% *}; fi
    fi
    if [ -z "$stopping" ] && [ "${line%% *}" -gt "$now" ]; then
      valid=1
    elif [ -d "$cgroup" ]; then
      present=1
      if kill_cgroup "$cgroup"; then survivors=1; fi
    fi
  done

  # Read the clock again, since killing can take long.
  read_clock
  if [ -n "$guarded" ] && [ "$guarded" -le "$clock" ]; then overdue=1; fi
  # A guard needs the watchdog. A device that the deadlines name also runs while any fenced pod may run.
  if [ -n "$overdue" ]; then
    # Close it while that costs no time, so that the death of this process cannot delay the reset.
    if ((clock - fed < 500)); then close_watchdog; fi
  elif [ -z "$guarded${named:+$valid$survivors}" ]; then
    stop_watchdog
  elif start_watchdog "${named:-${guards[0]#* }}" && [ -z "${named:+$survivors}" ] && printf . >&9; then
    fed=$clock
    echo "$now $running" 1<>armed
  fi

  if [ -n "$valid$present$guarded$first" ]; then used=$now; fi
  first=''
  # After a minute without anything to guard, the agent has probably been uninstalled.
  if [ -z "$valid$survivors${overdue:+$open}" ] && { [ -n "$stopping" ] || [ ${#lines[@]} -le 1 ] || ((now - used > 60000)); }; then
    # With a guard the watchdog runs on, and the agent must start another enforcer.
    [ -n "$guarded" ] || : >heartbeat
    exit 0
  fi
  printf '%s\n' "$$ $now $problem" 1<>heartbeat
  read -r -t 0.2 -u 8 _
done
