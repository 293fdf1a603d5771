wg_folder_library(sim_kit_findings OPTIMIZE 0 DEPS sim_kit_cases)
