wg_folder_library(sim_wire OPTIMIZE g DEPS sim_base wg_md)
