# Helpers that know no domain.
wg_test(base_assert SOURCES test_assert.c ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c DEPS wg_base)
wg_test(base_units SOURCES test_units.c DEPS wg_exporter_common)
wg_test(base_utilities SOURCES test_utilities.c DEPS sim_os)
wg_test(base_own_list SOURCES test_own_list.c DEPS sim_os)
wg_test(base_paged SOURCES test_paged.c DEPS sim_base)
wg_test(base_scratch SOURCES test_scratch.c DEPS sim_base)
wg_test(base_percent SOURCES test_percent.c DEPS sim_base)
wg_test(base_utf8 SOURCES test_utf8.c DEPS sim_base)
