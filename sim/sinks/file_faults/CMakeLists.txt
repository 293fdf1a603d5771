wg_folder_library(sim_file_faults OPTIMIZE 1 DEPS sim_os)
