wg_library(wg_exporter_recorder OPTIMIZE 2 SOURCES recorder.c DEPS wg_exporter_common)
