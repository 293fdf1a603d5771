wg_folder_library(sim_spec DEPS sim_kernel wg_cluster_plan PkgConfig::JANSSON)
