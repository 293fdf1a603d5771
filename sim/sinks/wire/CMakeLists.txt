wg_folder_library(sim_wire DEPS sim_base)
