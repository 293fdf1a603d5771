wg_folder_library(sim_tools_formats OPTIMIZE 2 DEPS sim_os wg_audit wg_import wg_journal)
