# Exporters whose storage Waggle cannot see: SQLite, a folder, an HTTP server. And one that skips records.
set(exporters)
foreach(name exporter jobs_only)
  add_library(own_storage_${name} MODULE ${name}.c)
  target_include_directories(own_storage_${name} PRIVATE ${PROJECT_SOURCE_DIR}/engine/include)
  wg_link_as_is(own_storage_${name})
  list(APPEND exporters $<TARGET_FILE:own_storage_${name}>)
endforeach()
if(SQLITE_FOUND)
  list(APPEND exporters $<TARGET_FILE:sqlite-exporter>)
endif()
add_test(NAME own_storage COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/own_storage.py
                                  $<TARGET_FILE:waggle> ${exporters})
set_tests_properties(own_storage PROPERTIES COST 35 TIMEOUT 600 LABELS integration)
