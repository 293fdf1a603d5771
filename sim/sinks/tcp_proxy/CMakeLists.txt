wg_folder_library(sim_tcp_proxy OPTIMIZE 1 DEPS sim_os sim_wire)
