wg_folder_library(sim_shrink DEPS sim_sweep)
