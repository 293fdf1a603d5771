wg_folder_library(sim_kit_cases OPTIMIZE 1 SUBFOLDERS baselines generator DEPS sim_kit_target)
