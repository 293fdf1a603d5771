wg_folder_library(wg_import DEPS PkgConfig::JANSSON wg_base wg_codec)
