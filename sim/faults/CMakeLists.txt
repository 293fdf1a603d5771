# A part of sim_run: what faults do, they do to the cluster.
target_sources(sim_run PRIVATE
  active.c faults.c nemesis.c plan.c ports.c select.c
  clock.c damage.c disk.c exporter.c management.c network.c process.c service.c store.c work.c)
