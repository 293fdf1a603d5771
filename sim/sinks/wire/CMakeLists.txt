wg_folder_library(sim_wire OPTIMIZE 1 DEPS sim_base wg_md)
