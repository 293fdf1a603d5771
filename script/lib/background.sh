# shellcheck shell=sh
# Background jobs that end when the script ends. A shell starts background jobs with Ctrl-C
# ignored, so each job gets its own process group, which the script terminates on exit.

background_jobs=""

# start_job LOG COMMAND...: afterwards, $! identifies the job.
start_job() {
    job_log=$1
    shift
    setsid "$@" >"$job_log" 2>&1 &
    background_jobs="$background_jobs $! "
}

# The same with the lowest priority. Where Linux schedules the job as a group of its own
# (autogroups), nice alone has no effect.
start_idle_job() {
    job_log=$1
    shift
    start_job "$job_log" sh -c '(echo 19 >/proc/self/autogroup) 2>/dev/null; exec nice -n 19 "$@"' sh "$@"
}

# finish_job ID LOG: waits for the job, prints its log and returns its exit code.
finish_job() {
    wait "$1" && job_status=0 || job_status=$?
    background_jobs=$(echo "$background_jobs" | sed "s/ $1 //")
    cat "$2"
    return "$job_status"
}

stop_jobs() {
    for job in $background_jobs; do
        # A job that has only just started has no group yet.
        kill -s TERM -- "-$job" 2>/dev/null || kill -s TERM "$job" 2>/dev/null || true
    done
}

trap stop_jobs EXIT
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM
