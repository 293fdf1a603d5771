wg_folder_library(sim_world DEPS sim_base sim_spec)
