wg_library(wg_exporter_webhook SOURCES webhook.c DEPS wg_exporter_common)
