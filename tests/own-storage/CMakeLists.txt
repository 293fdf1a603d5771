# Exporters whose storage Waggle cannot see: SQLite, a folder, an HTTP server. And one that skips records.
foreach(name exporter jobs_only)
  add_library(own_storage_${name} MODULE ${name}.c)
  target_include_directories(own_storage_${name} PRIVATE ${PROJECT_SOURCE_DIR}/engine/include)
endforeach()
