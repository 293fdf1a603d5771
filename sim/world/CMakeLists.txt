wg_folder_library(sim_world OPTIMIZE 2 BUSY_IN_TESTS DEPS sim_base sim_spec)
