wg_folder_library(sim_tools_backup OPTIMIZE 1 DEPS sim_store wg_codec wg_journal wg_reports)
