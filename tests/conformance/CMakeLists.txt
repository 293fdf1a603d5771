# One test per row of the exporter conformance list, under both behaviour profiles (conf.h); rows.txt
# says which test shows which row.
foreach(name container director pause distribution enabling)
  wg_test(conf_${name} SOURCES test_${name}.c ${PROJECT_SOURCE_DIR}/tests/unit/exporting/harness.c
          DEPS wg_exporting wg_state wg_codec)
endforeach()
foreach(name partition settings)
  wg_test(conf_${name} SOURCES test_${name}.c ${PROJECT_SOURCE_DIR}/tests/unit/partition/harness.c
          ${PROJECT_SOURCE_DIR}/tests/lib/mem_disk.c ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c
          DEPS wg_engine)
endforeach()
wg_test(conf_defaults SOURCES test_defaults.c ${PROJECT_SOURCE_DIR}/tests/unit/partition/harness.c
        ${PROJECT_SOURCE_DIR}/tests/lib/mem_disk.c ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c
        DEPS wg_engine sim_scenario)

add_library(fixture_context MODULE fixtures/context.c)
target_include_directories(fixture_context PRIVATE ${PROJECT_SOURCE_DIR}/engine/include)
set_target_properties(fixture_context PROPERTIES
                      LIBRARY_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/fixtures)
# Two builds of one exporter, for the upgrades of tests/cluster/operations_suite.py.
foreach(format one two)
  add_library(fixture_format_${format} MODULE fixtures/format.c)
  target_include_directories(fixture_format_${format} PRIVATE ${PROJECT_SOURCE_DIR}/engine/include)
  target_compile_definitions(fixture_format_${format} PRIVATE FORMAT="${format}")
  set_target_properties(fixture_format_${format} PROPERTIES
                        LIBRARY_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/fixtures)
endforeach()
set(exporters ${PROJECT_SOURCE_DIR}/exporters)
add_library(fixture_recorder MODULE fixtures/recorder_entry.c ${exporters}/recorder/recorder.c
            ${exporters}/common/args.c ${exporters}/common/names.c ${exporters}/common/bulk.c
            ${exporters}/common/bulk_exporter.c ${exporters}/common/sink_document.c)
target_include_directories(fixture_recorder PRIVATE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/engine/include)
target_link_libraries(fixture_recorder PRIVATE sim_base PkgConfig::JANSSON)
target_compile_definitions(fixture_recorder PRIVATE _GNU_SOURCE)
set_target_properties(fixture_recorder PROPERTIES
                      LIBRARY_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/fixtures)
wg_test(conf_port SOURCES test_port.c ${PROJECT_SOURCE_DIR}/tests/unit/exporting/port_harness.c
        DEPS sim_exporter_host)
target_compile_definitions(test_conf_port PRIVATE
                           FIXTURE_DIR="${CMAKE_CURRENT_BINARY_DIR}/fixtures")
add_dependencies(test_conf_port fixture_context fixture_recorder)
