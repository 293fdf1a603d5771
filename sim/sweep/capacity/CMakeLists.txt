wg_folder_library(sim_capacity DEPS sim_sweep)
