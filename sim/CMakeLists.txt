# From below: kernel, world, judges, what a scenario says, workload, run (with cluster, operator and faults),
# the scenario reader, clients from outside, cli.
add_subdirectory(kernel)
add_subdirectory(world)
add_subdirectory(workload)
add_subdirectory(judges)
add_subdirectory(services)
add_subdirectory(scenario)
add_subdirectory(run)
add_subdirectory(faults)
add_subdirectory(store)
add_subdirectory(live)
add_subdirectory(shrink)
add_subdirectory(cli)
