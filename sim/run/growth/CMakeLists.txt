wg_folder_library(sim_growth OPTIMIZE g DEPS sim_cluster wg_exporter_rdbms)
