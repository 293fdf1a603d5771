wg_test(stdio_protocol SOURCES test_stdio_protocol.c DEPS wg_exporter_stdio)
