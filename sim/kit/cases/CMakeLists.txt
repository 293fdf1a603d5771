wg_folder_library(sim_kit_cases OPTIMIZE g SUBFOLDERS baselines generator DEPS sim_kit_target)
