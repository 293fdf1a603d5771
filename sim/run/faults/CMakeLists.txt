wg_folder_library(sim_faults OPTIMIZE 1 DEPS sim_cluster)
