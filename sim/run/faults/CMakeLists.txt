wg_folder_library(sim_faults OPTIMIZE 2 DEPS sim_cluster)
