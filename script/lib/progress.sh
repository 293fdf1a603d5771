# shellcheck shell=sh
# Progress for slow steps. It uses no control characters, so it also works in a pipe.

# Ends with the script, even if that is killed. `sleep` must not keep the caller's pipe open.
print_dots() {
    while sleep 5 2>/dev/null && kill -0 $$ 2>/dev/null; do
        printf . >&2
    done
}

# usage: with_progress LABEL COMMAND...
# Prints one line, which grows while the command runs. Shows the command's output only if it fails.
with_progress() {
    progress_log=$(mktemp) || return
    printf '%s...' "$1" >&2
    shift
    print_dots >/dev/null &
    progress_dots=$!
    trap 'stop_progress interrupted; rm -f "$progress_log"; exit 130' INT
    progress_status=0
    # In a subshell, so that the trap does not write to the log.
    ("$@") >"$progress_log" 2>&1 || progress_status=$?
    trap - INT
    if [ $progress_status -eq 0 ]; then
        stop_progress "done"
    else
        stop_progress failed
        cat "$progress_log" >&2
    fi
    rm -f "$progress_log"
    return $progress_status
}

stop_progress() {
    { kill "$progress_dots" && wait "$progress_dots"; } 2>/dev/null || true
    echo " $1" >&2
}

# usage: show_build_progress LABEL
# Reads the output of CMake and Ninja, and succeeds if its last line is "succeeded". Prints nothing if
# there was no work.
show_build_progress() {
    shown='' last=''
    while IFS= read -r line; do
        last=$line stage=$shown
        case $line in
        '-- '*) stage=configuring ;;
        *'] Re-'*) ;; # Ninja checks whether to configure
        '['[0-9]*/[0-9]*'] '*)
            steps=${line%%]*}
            finished=${steps%/*} total=${steps#*/}
            tenths=$((${finished#?} * 10 / total))
            stage=$((tenths * 10))%
            [ $((total - ${finished#?})) -gt 1 ] || stage=linking
            ;;
        esac
        [ "$stage" != "$shown" ] || continue
        [ -n "$shown" ] || printf '%s:' "$1" >&2
        printf ' %s' "$stage" >&2
        shown=$stage
    done
    [ "$last" = succeeded ] && stage="done" || stage=failed
    [ -z "$shown" ] || echo " $stage" >&2
    [ "$last" = succeeded ]
}
