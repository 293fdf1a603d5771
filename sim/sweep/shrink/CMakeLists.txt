wg_folder_library(sim_shrink OPTIMIZE 1 DEPS sim_sweep)
