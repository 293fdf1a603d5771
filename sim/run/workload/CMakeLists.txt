wg_folder_library(sim_workload DEPS sim_base sim_judges sim_spec wg_codec wg_feel)
