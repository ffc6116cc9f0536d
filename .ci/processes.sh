# Starts processes and stops them when the script ends. Set $logs to a directory, then source this file.
wait_max=180 # seconds for everything to be ready

mkdir -p "$logs"
pids=()
stopped=
# stop shuts the processes down gracefully, the newest first.
stop() {
	[ -z "$stopped" ] || return 0
	stopped=1
	trap '' INT TERM
	for ((i = ${#pids[@]} - 1; i >= 0; i--)); do
		kill -TERM "${pids[i]}" 2>/dev/null || true
		wait "${pids[i]}" 2>/dev/null || true
	done
}
trap stop EXIT
trap 'exit 0' INT TERM

die() {
	echo "${0##*/}: $1; the end of $2:" >&2
	tail -n 20 "$2" >&2
	exit 1
}

# begin NAME COMMAND... starts a process with its own log, shielded from this terminal's Ctrl-C.
begin() {
	local log=$logs/$1.log
	shift
	setsid "$@" >"$log" 2>&1 </dev/null &
	pids+=($!)
}

# await NAME PATTERN waits until the log of the last started process matches PATTERN.
await() {
	local log=$logs/$1.log
	until grep -q "$2" "$log" 2>/dev/null; do
		kill -0 "${pids[-1]}" 2>/dev/null || die "$1 has ended" "$log"
		[ "$SECONDS" -lt "$wait_max" ] || die "$1 is not ready after ${wait_max} s" "$log"
		sleep 0.2
	done
}
