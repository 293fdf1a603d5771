# shellcheck shell=sh
# Which version and commit the current folder is.

source_version() {
    sed -n 's/^project(waggle VERSION \([0-9.]*\).*/\1/p' CMakeLists.txt
}

# Prints nothing if the files are not exactly those of a commit.
source_commit() {
    if [ ! -e .git ]; then
        grep -xE '[0-9a-f]{40,}' packaging/commit || true
    elif source_changes=$(git status --porcelain) && [ -z "$source_changes" ]; then
        git rev-parse HEAD
    fi
}
