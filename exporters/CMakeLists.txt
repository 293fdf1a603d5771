# Exporters see the host by waggle/exporter.h alone.
wg_library(wg_exporter_common OPTIMIZE 2 BUSY_IN_TESTS
           SOURCES common/args.c common/names.c common/bulk.c common/bulk_exporter.c
           common/sink_document.c common/json_scan.c common/dates.c
           common/search_client.c common/search_bulk.c common/search_schema.c)
target_link_libraries(wg_exporter_common PUBLIC sim_base PkgConfig::JANSSON)
add_subdirectory(recorder)
add_subdirectory(ndjson)
add_subdirectory(faulty)
add_subdirectory(elasticsearch)
add_subdirectory(camunda)
add_subdirectory(webhook)
add_subdirectory(rdbms)
add_subdirectory(stdio)
add_subdirectory(clock-hook)
add_subdirectory(guard-hook)
add_subdirectory(fuzz-hook)
add_subdirectory(loader)
add_subdirectory(process)
