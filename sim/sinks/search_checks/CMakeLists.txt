wg_folder_library(sim_search_checks OPTIMIZE 2 DEPS sim_search)
