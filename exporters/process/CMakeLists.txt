# Exporters in a process of their own: what both sides share, and that process.
wg_library(wg_exporter_process OPTIMIZE 1 SOURCES channel.c serve.c http_parcel.c crash_report.c
                   sanitizer_setup.c signal_stack.c DEPS wg_exporter_loader)
