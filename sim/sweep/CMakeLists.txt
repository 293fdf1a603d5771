wg_folder_library(sim_sweep OPTIMIZE 1 DEPS sim_run sim_scenario wg_html)
