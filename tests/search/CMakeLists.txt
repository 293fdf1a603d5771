wg_library(search_small_world BUSY_IN_TESTS
           SOURCES small_world.c small_host.c ${PROJECT_SOURCE_DIR}/sim/sinks/services/answer.c
           DEPS sim_search_engine sim_judges wg_codec wg_exporter_elasticsearch wg_exporter_camunda)
wg_test(search_texts SOURCES test_texts.c DEPS wg_exporter_common)
wg_test(search_checks SOURCES test_checks.c DEPS sim_search_checks)
wg_test(search_engine SOURCES test_engine.c DEPS search_small_world)
wg_test(search_paging SOURCES test_paging.c DEPS search_small_world)
wg_test(search_summaries SOURCES test_summaries.c DEPS search_small_world)
wg_test(search_exporters SOURCES test_exporters.c DEPS search_small_world)
wg_test(search_value_types SOURCES every_value_type.c ../lib/test_env.c DEPS search_small_world)
