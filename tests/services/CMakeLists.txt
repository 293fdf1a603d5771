# Exporters that speak HTTP, against simulated services and against a server that the test starts.
add_library(services_poster MODULE poster.c)
target_include_directories(services_poster PRIVATE ${PROJECT_SOURCE_DIR}/engine/include)
wg_test(service_documents SOURCES test_documents.c DEPS sim_services)
