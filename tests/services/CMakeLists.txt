# Exporters that speak HTTP, against simulated services and against a server that the test starts.
add_library(services_poster MODULE poster.c)
target_include_directories(services_poster PRIVATE ${PROJECT_SOURCE_DIR}/engine/include)
wg_link_as_is(services_poster)
wg_test(service_documents SOURCES test_documents.c DEPS sim_services)

set(groups Exchanges)
if(NOT WG_SANITIZE)
  list(APPEND groups Services Reports Webhook RealSinks Scenarios)
  if(MICROHTTPD_FOUND)
    list(APPEND groups Loopback)
  endif()
endif()
add_test(NAME services COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/services_suite.py
                               $<TARGET_FILE:waggle> $<TARGET_FILE:services_poster> ${groups})
set_tests_properties(services PROPERTIES TIMEOUT 600 LABELS integration)
