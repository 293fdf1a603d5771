wg_folder_library(sim_spring DEPS sim_base PkgConfig::JANSSON PkgConfig::YAML)
