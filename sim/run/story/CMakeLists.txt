wg_folder_library(sim_story DEPS sim_faults)
