wg_folder_library(sim_operator OPTIMIZE g DEPS sim_faults wg_backup)
