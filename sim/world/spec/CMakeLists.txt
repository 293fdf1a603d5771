wg_folder_library(sim_spec DEPS sim_kernel PkgConfig::JANSSON)
