wg_folder_library(sim_kit_findings OPTIMIZE 1 DEPS sim_kit_cases)
