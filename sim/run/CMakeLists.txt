wg_folder_library(sim_run DEPS sim_operator sim_story)
