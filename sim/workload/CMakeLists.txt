wg_library(sim_workload SOURCES bodies.c workload.c workload_clients.c workload_jobs.c workload_compile.c workload_flow.c workload_processes.c workload_requests.c workload_messages.c workload_mistakes.c workload_versions.c
           guesses.c guide.c guide_answers.c guide_ending.c guide_things.c DEPS wg_feel wg_codec sim_kernel sim_scenario_data)
