wg_library(wg_exporter_loader OPTIMIZE g SOURCES loader.c builtin.c private_copy.c launch.c java.c debugger.c
                   gdb_request.c lending.c loans.c
           DEPS wg_exporter_recorder wg_exporter_ndjson wg_exporter_faulty wg_exporter_webhook
                wg_exporter_rdbms
                wg_exporter_elasticsearch wg_exporter_camunda wg_clock_linked sim_base ${CMAKE_DL_LIBS})
set_source_files_properties(java.c PROPERTIES COMPILE_DEFINITIONS WG_NEEDS_JAVA=${WG_NEEDS_JAVA})
