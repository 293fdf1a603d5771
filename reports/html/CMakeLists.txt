# Pages carry their style and script, so the program does too: as lists of bytes.
foreach(name page.css page.js)
  file(READ ${name} bytes HEX)
  string(REGEX REPLACE "(..)" "0x\\1," bytes "${bytes}")
  file(CONFIGURE OUTPUT ${name}.inc CONTENT "${bytes}\n")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${name})
endforeach()

wg_folder_library(wg_html OPTIMIZE 1 DEPS wg_reports)
target_include_directories(wg_html PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
