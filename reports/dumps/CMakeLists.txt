wg_folder_library(wg_dumps OPTIMIZE 2 DEPS sim_base)
