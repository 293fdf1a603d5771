wg_folder_library(wg_dumps DEPS sim_base)
