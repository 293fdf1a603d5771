wg_folder_library(wg_import OPTIMIZE 2 DEPS sim_base PkgConfig::JANSSON wg_base wg_codec)
