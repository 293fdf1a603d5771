wg_folder_library(sim_faults DEPS sim_cluster)
