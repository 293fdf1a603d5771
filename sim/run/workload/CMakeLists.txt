wg_folder_library(sim_workload OPTIMIZE 1 DEPS sim_base sim_judges sim_spec wg_codec wg_feel)
