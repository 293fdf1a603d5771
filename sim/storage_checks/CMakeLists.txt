wg_folder_library(sim_storage_checks OPTIMIZE 1 SUBFOLDERS checks experiments
                  DEPS sim_exporter_host sim_real_sink wg_import)
