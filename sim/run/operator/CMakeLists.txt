wg_folder_library(sim_operator DEPS sim_faults wg_backup)
