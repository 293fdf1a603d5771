# The files and reports that a run leaves: free of secrets, portable, and with working commands.
wg_test(secrets SOURCES test_secrets.c DEPS sim_secrets)
wg_test(scenario_round_trip SOURCES test_round_trip.c DEPS sim_shrink)
target_compile_definitions(test_secrets PRIVATE _GNU_SOURCE)
target_compile_definitions(test_scenario_round_trip PRIVATE _GNU_SOURCE)

if(NOT WG_SANITIZE)
  add_library(artifacts_leaky MODULE leaky.c)
  target_include_directories(artifacts_leaky PRIVATE ${PROJECT_SOURCE_DIR}/engine/include)
endif()
