wg_folder_library(sim_run OPTIMIZE 2 DEPS sim_growth sim_operator sim_story)
