find_package(Python3 REQUIRED COMPONENTS Interpreter)

# The command over a simulator that does what a scenario's name asks for (crashes, hangs, ...). With link-time
# optimisation it takes as long to link as the command itself, so script/test lends that of the sanitizer build.
set(WG_FAKE_PROGRAM "" CACHE FILEPATH "waggle_fake of another build")
add_executable(waggle_fake ${PROJECT_SOURCE_DIR}/sim/cli/main.c suites/fake_run.c)
target_compile_definitions(waggle_fake PRIVATE _GNU_SOURCE)
target_link_libraries(waggle_fake PRIVATE sim_cli)
wg_link_as_is(waggle_fake)
set(waggle_fake $<TARGET_FILE:waggle_fake>)
if(WG_FAKE_PROGRAM)
  set(waggle_fake ${WG_FAKE_PROGRAM})
  set_target_properties(waggle_fake PROPERTIES EXCLUDE_FROM_ALL ON)
endif()

# Tests that cannot even be built are skipped like others.
foreach(library MICROHTTPD MSGPACK)
  if(NOT ${library}_FOUND)
    add_test(NAME missing_${library} COMMAND sh -c
             "printf 'tool\\t${library} is not installed\\tall that need it\\n' >>\"\${WAGGLE_SKIP_LOG:-/dev/stdout}\"")
  endif()
endforeach()

# Test programs: one cmocka program per file under test, unit/<stage>.
add_subdirectory(unit/base)
add_subdirectory(unit/codec)
add_subdirectory(unit/journal)
add_subdirectory(unit/raft)
add_subdirectory(unit/stream)
add_subdirectory(unit/exporting)
add_subdirectory(unit/exporters)
add_subdirectory(unit/backup)
add_subdirectory(unit/store)
add_subdirectory(unit/partition)
add_subdirectory(unit/world)
add_subdirectory(unit/judges)
add_subdirectory(unit/run)
add_subdirectory(unit/scenario)
add_subdirectory(unit/workload)
add_subdirectory(bpmn)
add_subdirectory(conformance)
add_subdirectory(real-servers)

# The whole cluster, and the house itself.
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_SOURCE_DIR}/sweeps/no_extra_runs.cmake)
add_subdirectory(sweeps)
add_subdirectory(own-storage)
add_subdirectory(file-faults)
add_subdirectory(tcp)
add_subdirectory(database)
add_subdirectory(storage-checks)
add_subdirectory(reports)
add_subdirectory(programs)
add_subdirectory(services)
add_subdirectory(artifacts)
add_subdirectory(unit/feel)
add_subdirectory(inputs)
add_subdirectory(kit)
add_subdirectory(search)
add_test(NAME golden_traces COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/golden/golden_traces.py
                                    $<TARGET_FILE:waggle>)
add_test(NAME faults_fire COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/integration/faults_fire.py
                                  $<TARGET_FILE:waggle> ${PROJECT_SOURCE_DIR})
add_test(NAME exporter_metrics COMMAND Python3::Interpreter
                                       ${CMAKE_CURRENT_SOURCE_DIR}/integration/exporter_metrics.py $<TARGET_FILE:waggle>)
add_test(NAME report_sums COMMAND Python3::Interpreter
                                  ${CMAKE_CURRENT_SOURCE_DIR}/integration/report_sums.py $<TARGET_FILE:waggle>)
add_test(NAME backup_schedule
         COMMAND Python3::Interpreter
                 ${CMAKE_CURRENT_SOURCE_DIR}/integration/backup_schedule.py $<TARGET_FILE:waggle>)
add_test(NAME operations COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/integration/operations.py
                                 $<TARGET_FILE:waggle>)
set_tests_properties(exporter_metrics report_sums backup_schedule PROPERTIES TIMEOUT 120 LABELS integration)
set_tests_properties(operations PROPERTIES TIMEOUT 600 LABELS integration)
if(MICROHTTPD_FOUND)
  add_test(NAME live_api COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/integration/live_api.py
                                 $<TARGET_FILE:waggle>)
  set_tests_properties(live_api PROPERTIES TIMEOUT 300 LABELS integration)
endif()
# A sanitized C program cannot carry the exceptions of a C++ plugin that it loads: ASan has to find
# the C++ library at its start.
if(NOT WG_SANITIZE)
  add_test(NAME package COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/package/package_suite.py
                                ${CMAKE_COMMAND} ${PROJECT_BINARY_DIR})
  set(installed ${CMAKE_CURRENT_SOURCE_DIR}/package/installed_suite.py ${CMAKE_COMMAND} ${PROJECT_BINARY_DIR})
  add_test(NAME package_installed COMMAND Python3::Interpreter ${installed})
  add_test(NAME package_fetched COMMAND Python3::Interpreter ${installed} --fetch)
  set_tests_properties(package package_installed package_fetched PROPERTIES TIMEOUT 600 LABELS package)
endif()
add_test(NAME gallery COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/suites/gallery_suite.py
                              $<TARGET_FILE:waggle> ${PROJECT_SOURCE_DIR})
set_tests_properties(gallery PROPERTIES TIMEOUT 600 LABELS integration)
add_test(NAME situations COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/suites/situations_suite.py
                              $<TARGET_FILE:waggle> ${PROJECT_SOURCE_DIR})
set_tests_properties(situations PROPERTIES TIMEOUT 120 LABELS integration)
# What they count is the same with sanitizers, only slower.
if(NOT WG_SANITIZE)
  add_test(NAME coverage COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/suites/coverage_suite.py
                                 $<TARGET_FILE:waggle> ${PROJECT_SOURCE_DIR})
  set_tests_properties(coverage PROPERTIES TIMEOUT 900 LABELS integration)
  add_test(NAME backup_pace COMMAND Python3::Interpreter
                                    ${CMAKE_CURRENT_SOURCE_DIR}/integration/backup_pace.py $<TARGET_FILE:waggle>)
  set_tests_properties(backup_pace PROPERTIES TIMEOUT 120 LABELS integration)
  add_test(NAME verdicts COMMAND Python3::Interpreter
                                 ${CMAKE_CURRENT_SOURCE_DIR}/integration/verdicts_suite.py $<TARGET_FILE:waggle>)
  set_tests_properties(verdicts PROPERTIES COST 40 TIMEOUT 600 LABELS integration)
  add_test(NAME scratch COMMAND Python3::Interpreter
                                ${CMAKE_CURRENT_SOURCE_DIR}/integration/scratch_suite.py $<TARGET_FILE:waggle>)
  set_tests_properties(scratch PROPERTIES TIMEOUT 300 LABELS integration)
  add_test(NAME behaviour COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/suites/behaviour_suite.py
                                  $<TARGET_FILE:waggle> ${PROJECT_SOURCE_DIR})
  set_tests_properties(behaviour PROPERTIES TIMEOUT 900 LABELS integration)
endif()
add_test(NAME nemesis_words COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/suites/nemesis_words.py
                                   ${PROJECT_SOURCE_DIR})
add_test(NAME cluster_keys COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/suites/cluster_keys.py
                                   ${PROJECT_SOURCE_DIR})
add_test(NAME cli_pages COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/package/cli_pages_suite.py
                                $<TARGET_FILE:waggle>)
add_test(NAME scripts COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/package/scripts_suite.py)
add_test(NAME skips COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/lib/skips_suite.py $<TARGET_FILE:waggle>)
add_test(NAME large_variables COMMAND waggle run ${CMAKE_CURRENT_SOURCE_DIR}/integration/large-variables.yaml
                                      --seeds 3 --quiet --out ${CMAKE_CURRENT_BINARY_DIR}/large-variables)
set(rare_seeds 2)
if(WG_SANITIZE)
  set(rare_seeds 1)
endif()
add_test(NAME rare_situations COMMAND waggle run ${PROJECT_SOURCE_DIR}/scenarios/rare --seeds ${rare_seeds}
                                      --quiet --out ${CMAKE_CURRENT_BINARY_DIR}/rare)
add_test(NAME regressions COMMAND waggle run ${PROJECT_SOURCE_DIR}/scenarios/regressions --seeds 1
                                  --quiet --out ${CMAKE_CURRENT_BINARY_DIR}/regressions)
set_tests_properties(regressions PROPERTIES ENVIRONMENT MALLOC_PERTURB_=85)
add_test(NAME hundred_brokers COMMAND waggle run ${CMAKE_CURRENT_SOURCE_DIR}/integration/hundred-brokers.yaml
                                      --seed 1 --quiet --out ${CMAKE_CURRENT_BINARY_DIR}/hundred-brokers)
# About 40 s; ten times that with sanitizers.
if(NOT WG_SANITIZE)
  add_test(NAME thousand_partitions COMMAND waggle run ${CMAKE_CURRENT_SOURCE_DIR}/integration/thousand-partitions.yaml
                                            --seed 1 --quiet --out ${CMAKE_CURRENT_BINARY_DIR}/thousand-partitions)
  set_tests_properties(thousand_partitions PROPERTIES TIMEOUT 900 LABELS integration)
endif()
set_tests_properties(hundred_brokers PROPERTIES TIMEOUT 600 LABELS integration)
add_test(NAME tidy_self_test COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/tidy/tidy.py --self-test)
get_property(libraries GLOBAL PROPERTY WG_PRODUCT_LIBRARIES)
add_test(NAME tidy COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/tidy/tidy.py ${PROJECT_SOURCE_DIR}
         --libraries ${libraries})
set_tests_properties(golden_traces faults_fire PROPERTIES TIMEOUT 600 LABELS integration)
# Planted bugs go stale when their lines change: every patch has to apply.
add_test(NAME planted_bugs COMMAND Python3::Interpreter ${PROJECT_SOURCE_DIR}/script/mutants --patches)
set_tests_properties(tidy tidy_self_test planted_bugs PROPERTIES TIMEOUT 300 LABELS tidy)
