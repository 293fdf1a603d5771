wg_folder_library(sim_store OPTIMIZE 1 DEPS sim_os sim_spring wg_backup)
