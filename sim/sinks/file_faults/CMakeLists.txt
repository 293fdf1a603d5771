wg_folder_library(sim_file_faults DEPS sim_os)
