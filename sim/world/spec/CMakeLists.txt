wg_folder_library(sim_spec OPTIMIZE 1 DEPS sim_kernel wg_cluster_plan PkgConfig::JANSSON)
