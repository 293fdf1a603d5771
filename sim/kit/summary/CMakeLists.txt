wg_folder_library(sim_kit_summary OPTIMIZE 0 DEPS sim_kit_findings)
