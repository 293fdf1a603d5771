wg_folder_library(sim_kernel DEPS wg_base)
