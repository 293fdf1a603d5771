wg_library(search_small_world
           SOURCES small_world.c small_host.c ${PROJECT_SOURCE_DIR}/sim/sinks/services/answer.c
           DEPS sim_search_engine sim_judges wg_codec wg_exporter_elasticsearch wg_exporter_camunda)
wg_test(search_texts SOURCES test_texts.c DEPS wg_exporter_common)
wg_test(search_checks SOURCES test_checks.c DEPS sim_search_checks)
wg_test(search_engine SOURCES test_engine.c DEPS search_small_world)
wg_test(search_paging SOURCES test_paging.c DEPS search_small_world)
wg_test(search_summaries SOURCES test_summaries.c DEPS search_small_world)
wg_test(search_exporters SOURCES test_exporters.c DEPS search_small_world)
wg_test(search_value_types SOURCES every_value_type.c ../lib/test_env.c DEPS search_small_world)

# With sanitizers only the runs that go through most of the code.
if(WG_SANITIZE)
  set(cases Search.test_retention_is_no_loss)
endif()
add_test(NAME search_suite COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/search_suite.py
                                   $<TARGET_FILE:waggle> ${PROJECT_SOURCE_DIR} ${cases})
set_tests_properties(search_suite PROPERTIES TIMEOUT 600 LABELS integration)
add_test(NAME paged_history COMMAND Python3::Interpreter
                                    ${CMAKE_CURRENT_SOURCE_DIR}/paged_history_suite.py $<TARGET_FILE:waggle>)
set_tests_properties(paged_history PROPERTIES TIMEOUT 600 LABELS integration)
if(MICROHTTPD_FOUND AND NOT WG_SANITIZE)
  add_test(NAME search_clients COMMAND Python3::Interpreter
                                       ${PROJECT_SOURCE_DIR}/tests/programs/search_clients_suite.py $<TARGET_FILE:waggle>)
  set_tests_properties(search_clients PROPERTIES TIMEOUT 600 LABELS integration)
endif()
