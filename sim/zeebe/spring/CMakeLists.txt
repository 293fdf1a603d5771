wg_folder_library(sim_spring DEPS sim_os PkgConfig::JANSSON PkgConfig::YAML)
