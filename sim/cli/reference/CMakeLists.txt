wg_folder_library(sim_cli_reference OPTIMIZE 1 DEPS sim_scenario)
