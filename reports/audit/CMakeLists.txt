wg_library(wg_audit
  SOURCES audit.c audit_html.c audit_json.c audit_text.c conclude.c dump_reader.c json_cursor.c sorter.c
  DEPS wg_html wg_reports)
