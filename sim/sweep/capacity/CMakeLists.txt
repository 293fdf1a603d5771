wg_folder_library(sim_capacity OPTIMIZE 1 DEPS sim_sweep)
