wg_folder_library(sim_tcp_proxy DEPS sim_os sim_wire)
