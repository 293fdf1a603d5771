wg_folder_library(sim_live DEPS sim_run sim_scenario)
