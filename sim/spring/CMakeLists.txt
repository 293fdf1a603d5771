wg_folder_library(sim_spring DEPS PkgConfig::JANSSON PkgConfig::YAML)
