wg_folder_library(sim_secrets OPTIMIZE 1 DEPS wg_codec wg_exporter_loader)
