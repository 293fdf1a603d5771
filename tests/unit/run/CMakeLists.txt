# Parts of the run driver against a real simulated cluster.
foreach(name clock hold overload tend work)
  wg_test(run_${name} SOURCES run_world.c test_${name}.c DEPS sim_scenario sim_run)
  target_compile_definitions(test_run_${name} PRIVATE _GNU_SOURCE)
endforeach()

wg_test(run_loopback SOURCES test_loopback.c DEPS sim_live)
target_compile_definitions(test_run_loopback PRIVATE _GNU_SOURCE)

if(NOT WG_SANITIZE) # sanitizers need all of the address space
  wg_test(run_memory_watch SOURCES test_memory_watch.c DEPS sim_scenario sim_run)
  target_compile_definitions(test_run_memory_watch PRIVATE _GNU_SOURCE)
endif()

wg_test(run_sleepers SOURCES test_sleepers.c DEPS sim_scenario sim_run)
target_compile_definitions(test_run_sleepers PRIVATE _GNU_SOURCE)
