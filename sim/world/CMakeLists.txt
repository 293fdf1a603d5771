wg_folder_library(sim_world BUSY_IN_TESTS DEPS sim_base sim_spec)
