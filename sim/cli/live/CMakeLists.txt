wg_folder_library(sim_live OPTIMIZE 0 DEPS sim_run sim_scenario sim_sweep)
