wg_folder_library(sim_observers OPTIMIZE 2 DEPS sim_exporter_host)
