wg_folder_library(sim_spring OPTIMIZE 0 DEPS sim_os PkgConfig::JANSSON PkgConfig::YAML)
