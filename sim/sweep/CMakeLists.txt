wg_folder_library(sim_sweep DEPS sim_run sim_scenario wg_html)
