wg_folder_library(sim_spec DEPS sim_kernel sim_os wg_cluster_plan PkgConfig::JANSSON)
