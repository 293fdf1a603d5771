wg_folder_library(sim_swarm DEPS sim_sweep)
