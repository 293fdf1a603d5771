wg_folder_library(wg_import DEPS sim_base PkgConfig::JANSSON wg_base wg_codec)
