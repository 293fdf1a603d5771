wg_library(wg_state BUSY_IN_TESTS SOURCES state.c tree.c row.c state_file.c exporter_rows.c DEPS wg_base)
