wg_folder_library(wg_audit DEPS wg_html wg_dumps)
