wg_folder_library(sim_growth OPTIMIZE 1 DEPS sim_cluster wg_exporter_rdbms)
