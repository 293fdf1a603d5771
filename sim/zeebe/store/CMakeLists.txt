wg_folder_library(sim_store OPTIMIZE g DEPS sim_os sim_spring wg_backup)
