wg_library(wg_exporter_ndjson OPTIMIZE 2 SOURCES ndjson.c DEPS wg_exporter_common)
