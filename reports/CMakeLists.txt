wg_folder_library(wg_reports OPTIMIZE g SUBFOLDERS compare figures findings overview stored verdict
                  why DEPS sim_base wg_dumps PkgConfig::JANSSON m)
add_subdirectory(import)
add_subdirectory(html)
add_subdirectory(dumps)
add_subdirectory(audit)
