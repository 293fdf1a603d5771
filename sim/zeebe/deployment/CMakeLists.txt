wg_folder_library(sim_deployment OPTIMIZE 0 DEPS sim_spring sim_spec)
