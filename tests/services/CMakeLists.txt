# Exporters that speak HTTP, against simulated services and against a server that the test starts.
add_library(services_poster MODULE poster.c)
target_include_directories(services_poster PRIVATE ${PROJECT_SOURCE_DIR}/engine/include)
wg_link_as_is(services_poster)
wg_test(service_documents SOURCES test_documents.c DEPS sim_services)

set(groups Exchanges Hits)
if(NOT WG_SANITIZE)
  list(APPEND groups Services Reports Webhook RealSinks Scenarios)
  if(MICROHTTPD_FOUND)
    list(APPEND groups Loopback
         Silence.test_the_clients_timeout_ends_the_first_silence_only)
  endif()
endif()
add_test(NAME services COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/services_suite.py
                               $<TARGET_FILE:waggle> $<TARGET_FILE:services_poster> ${groups})
set_tests_properties(services PROPERTIES TIMEOUT 600 LABELS integration)
if(MICROHTTPD_FOUND AND NOT WG_SANITIZE)
  # Waits for 40 s in real time.
  add_test(NAME services_no_timeout
           COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/services_suite.py $<TARGET_FILE:waggle>
                   $<TARGET_FILE:services_poster> Silence.test_a_client_without_a_timeout_fails_and_is_no_hang
                   Silence.test_the_limit_can_be_raised_for_a_long_timeout)
  set_tests_properties(services_no_timeout PROPERTIES TIMEOUT 600 LABELS integration)
endif()

add_test(NAME rdbms COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/rdbms_suite.py
                            $<TARGET_FILE:waggle>)
set_tests_properties(rdbms PROPERTIES TIMEOUT 600 LABELS integration)
add_test(NAME rdbms_scenarios COMMAND waggle run ${PROJECT_SOURCE_DIR}/scenarios/rdbms --seeds 1
                                      --quiet --out ${CMAKE_CURRENT_BINARY_DIR}/rdbms-scenarios)
