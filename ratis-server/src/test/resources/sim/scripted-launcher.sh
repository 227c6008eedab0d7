# shellcheck shell=bash disable=SC1090,SC2034,SC2154,SC2162,SC2317
# usage: bash scripted-launcher.sh LAUNCHER DIRECTORY
#
# Runs the whole, unchanged launcher in virtual time, and prints its actions and waits. Functions replace the commands
# that wait, signal or change the machine, and DIRECTORY stands for the cgroup file system. Standard input has a line
# for each guard, each reading of the clock and each wait for the pipe (ScriptedLauncher.java).

script=$1 home=$2
exec 7<&0 8>&1
unset SECONDS EPOCHREALTIME
SECONDS=0 EPOCHREALTIME=1000000000.123456 FCI_LAUNCHER_RT=no NOTIFY_SOCKET=unused

# Children print first, so that the order is fixed.
record() {
    local IFS=' '
    builtin wait
    printf '%s\n' "$*" >&8
}

input() { # KIND VARIABLE...
    IFS='|' builtin read -r -u 7 in_kind "${@:2}" && [[ $in_kind == "$1" ]] && return
    record "unexpected request for $1"
    exit 1
}

read() {
    local call
    printf -v call '%s ' "$@" # The caller may have changed IFS.
    case ${call% } in
        '-r uptime rest') input clock uptime in_unread in_removing ;;
        "-r -t 0 -u $LINES") [[ $in_unread == true ]] ;;
        "-r -t "*" -u $NEVER") record "pause $3" ;;
        '-r -t '*) wait_for_line "$3" ;;
        '-r _ _ _ root point rest') root=/ point=$home rest=' - cgroup2 ' ;;
        *) builtin read "$@" ;;
    esac
}

wait_for_line() { # SECONDS
    record "wait $1: $state ${relaxed:+R}${verifying:+S}${verified:+V} expiry=$((expiry)) freeze=$((freeze))" \
        "escalate=$((escalate)) window=$((window)) latest=$((latest)) next_sweep=$((next_sweep)) quiet=$quiet"
    input pipe in_status line STOP
    return "$in_status"
}

kill() {
    if [[ $1 != -0 ]]; then record "kill $1"; else [[ $2 != "$remover" || $in_removing == true ]]; fi
}

# An orphaned guard ignores TERM, and is seen once more after KILL.
mapfile() { words=("$SETTINGS") && ((++orphan_checks <= 2)); }
# The cgroups are never empty.
find() { return 1; }
mkdir() { [[ $2 == "$home"/* ]] && command mkdir "$@"; }
flock() { record "flock $1 $2"; }
systemd-notify() { record "notify $1"; }
wait() { ((SECONDS += in_seconds)); return 1; }
echo() { :; }
mount() { return 1; }
rmdir() { :; }
type() { :; }

# The launcher sets its trap after it has defined its functions, and before it starts the first guard.
trap() {
    start_guard() {
        record "start guard"
        input guard in_seconds in_units in_addresses in_lease_limit in_fenced_limit
        guard=self
        exec {LINES}< /dev/null
        printf '%s lease\n' "$in_lease_limit" > "$RUN/suspendable/lease"
        printf '%s fenced\n' "$in_fenced_limit" > "$RUN/suspendable/fenced"
        [[ $in_addresses == false ]] || : > "$RUN/addresses/address"
    }
    eval "real_$(declare -f enforce_limits)"
    enforce_limits() {
        real_enforce_limits "$@"
        record sweep "${places[@]#"$CGROUP"/}"
    }
    set_freezers() { record "freezers $1"; }
    kill_frozen_units() { record "kill units" && [[ $in_units == true ]]; }
    end_groups() { record "kill groups"; }
    remove_groups() { shift && record remove groups "${@#"$CGROUP"/}"; }
    remove_addresses() { record "remove addresses"; }
    clear_up() { rm -f "$RUN"/{suspendable,killed,addresses}/*; }
}

. "$script" --settings "$home/settings" guard
