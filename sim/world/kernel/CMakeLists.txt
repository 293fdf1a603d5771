wg_folder_library(sim_kernel DEPS sim_base wg_base)
