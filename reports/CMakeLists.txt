wg_folder_library(wg_reports DEPS sim_base PkgConfig::JANSSON)
add_subdirectory(import)
add_subdirectory(html)
add_subdirectory(audit)
