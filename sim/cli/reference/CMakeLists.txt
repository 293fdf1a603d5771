wg_folder_library(sim_cli_reference OPTIMIZE 0 DEPS sim_scenario)
