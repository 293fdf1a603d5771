wg_test(shrink SOURCES test_shrink.c DEPS sim_shrink)
target_compile_definitions(test_shrink PRIVATE _GNU_SOURCE)

wg_test(progress SLOW SOURCES test_progress.c DEPS sim_sweep)
target_compile_definitions(test_progress PRIVATE _GNU_SOURCE
                           WAIT_BPMN="${PROJECT_SOURCE_DIR}/bench/scenarios/wait.bpmn")
wg_test(invariant_phrases SOURCES test_invariant_phrases.c DEPS wg_reports sim_judges)
wg_test(printed_numbers SOURCES test_printed_numbers.c DEPS sim_capacity)
wg_test(swarm SLOW SOURCES test_swarm.c DEPS sim_swarm)
target_compile_definitions(test_swarm PRIVATE _GNU_SOURCE)
