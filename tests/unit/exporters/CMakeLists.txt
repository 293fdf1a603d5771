wg_test(stdio_protocol SOURCES test_stdio_protocol.c DEPS wg_exporter_stdio)
wg_test(json_tree SOURCES test_json_tree.c DEPS wg_exporter_stdio)
