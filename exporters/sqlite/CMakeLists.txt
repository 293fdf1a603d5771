# An example to copy, built as its readers build it: with the header alone, and never instrumented.
add_library(sqlite-exporter MODULE exporter.c)
target_include_directories(sqlite-exporter PRIVATE ${PROJECT_SOURCE_DIR}/engine/include)
target_link_libraries(sqlite-exporter PRIVATE PkgConfig::SQLITE)
