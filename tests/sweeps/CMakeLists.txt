wg_test(shrink SOURCES test_shrink.c DEPS sim_shrink)
target_compile_definitions(test_shrink PRIVATE _GNU_SOURCE)

function(wg_sweep_suite name)
  add_test(NAME sweeps_${name} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${name}_suite.py
                                       $<TARGET_FILE:waggle> ${waggle_fake})
  set_tests_properties(sweeps_${name} PROPERTIES TIMEOUT 900 LABELS suite SKIP_RETURN_CODE 77)
endfunction()

wg_test(progress SOURCES test_progress.c DEPS sim_sweep)
target_compile_definitions(test_progress PRIVATE _GNU_SOURCE)
wg_test(invariant_phrases SOURCES test_invariant_phrases.c DEPS wg_reports sim_judges)

wg_sweep_suite(formats)
wg_sweep_suite(overwrite)
if(NOT WG_SANITIZE)
  wg_sweep_suite(limits)
  wg_sweep_suite(long_runs)
  wg_sweep_suite(versions)
  wg_sweep_suite(resume)
  wg_sweep_suite(merge)
  wg_sweep_suite(shrink)
  wg_sweep_suite(schedulers)
  wg_sweep_suite(docs)
  # Only with WAGGLE_TEST_FULL=1.
  wg_sweep_suite(slurm)
  wg_sweep_suite(validators)
endif()
