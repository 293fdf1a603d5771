wg_library(wg_exporter_webhook OPTIMIZE 1 SOURCES webhook.c DEPS wg_exporter_common)
