wg_folder_library(sim_story OPTIMIZE 1 BUSY_IN_TESTS DEPS sim_faults)
