# Reference runs, emptying a sink, and the content of stored documents.
wg_test(document_compare SOURCES test_document_compare.c DEPS sim_storage_checks)
wg_test(storage_patterns SOURCES test_patterns.c DEPS sim_storage_checks)
wg_test(leaked_sockets SOURCES test_resources.c DEPS sim_exporter_host)
