wg_folder_library(sim_operator OPTIMIZE 2 DEPS sim_faults wg_backup)
