wg_folder_library(sim_store DEPS PkgConfig::XML sim_os sim_spring wg_backup)
