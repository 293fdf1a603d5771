wg_folder_library(sim_kit DEPS sim_shrink)
