wg_folder_library(wg_audit OPTIMIZE 2 DEPS wg_html wg_dumps)
