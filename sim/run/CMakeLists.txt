wg_folder_library(sim_run OPTIMIZE 1 DEPS sim_growth sim_operator sim_story)
