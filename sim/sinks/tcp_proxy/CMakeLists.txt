wg_folder_library(sim_tcp_proxy OPTIMIZE g DEPS sim_os sim_wire)
