wg_folder_library(sim_real_sink OPTIMIZE 0 DEPS sim_os sim_secrets sim_services)
