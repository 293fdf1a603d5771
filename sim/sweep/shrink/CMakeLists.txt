wg_folder_library(sim_shrink OPTIMIZE 0 DEPS sim_sweep)
