# In the order of a record's way (see docs/contributing/architecture.md). Stages do not link each other.
include_directories(.) # internal headers; others see include/ only
wg_library(wg_base BUSY_IN_TESTS
           SOURCES base/buf.c base/status.c base/node_options.c base/quirks.c base/crc32c.c base/assert.c
           base/zeebe_version.c)
add_subdirectory(codec)
add_subdirectory(journal)
add_subdirectory(raft)
add_subdirectory(logstream)
add_subdirectory(state)
add_subdirectory(feel)
add_subdirectory(processing)
add_subdirectory(stream)
add_subdirectory(snapshot)
add_subdirectory(exporting)
add_subdirectory(backup)
add_subdirectory(partition)
