# The line protocol for exporters that are programs of their own.
wg_library(wg_exporter_stdio OPTIMIZE 2 SOURCES protocol.c line_reader.c json_tree.c
    DEPS wg_exporter_common wg_codec sim_base)
target_link_libraries(wg_exporter_stdio PUBLIC PkgConfig::JANSSON)
