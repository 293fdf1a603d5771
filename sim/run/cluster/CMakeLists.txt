wg_folder_library(sim_cluster BUSY_IN_TESTS
                  DEPS sim_observers sim_real_sink sim_search_checks sim_storage_checks sim_workload
                  sim_world wg_engine)
