# shellcheck shell=bash
# Other scripts source this file.

# with_progress ACTIVITY COMMAND... announces a slow command, and prints a line every 15 seconds while it runs.
# It never redraws a line, because several steps may run at the same time.
with_progress() {
	local activity=$1 status=0 ticker
	shift
	echo "$activity"
	tick "$activity" &
	ticker=$!
	disown "$ticker"
	"$@" || status=$?
	kill "$ticker" 2>/dev/null || true
	return "$status"
}

# tick also ends if its script is interrupted.
tick() {
	local seconds=0
	while sleep 1 && kill -0 $$ 2>/dev/null; do
		seconds=$((seconds + 1))
		if [ $((seconds % 15)) = 0 ]; then
			echo "  still $1 ($seconds s)"
		fi
	done
}
