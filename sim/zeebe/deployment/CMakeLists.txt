wg_folder_library(sim_deployment OPTIMIZE 1 DEPS sim_spring sim_spec)
