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
set(suite services_suite.py ${waggle} $<TARGET_FILE:services_poster>)
wg_suite(services ${suite} ${groups} PART services SAMPLE extended)
if(MICROHTTPD_FOUND)
  # Waits for 40 s in real time.
  wg_suite(services_no_timeout ${suite} Silence.test_a_client_without_a_timeout_fails_and_is_no_hang
           Silence.test_clock_jumps_allow_a_production_timeout
           Silence.test_the_limit_can_be_raised_for_a_long_timeout PART services ONLY full)
endif()

wg_suite(rdbms rdbms_suite.py ${waggle} PART services)
wg_suite(rdbms_scenarios ${waggle} run ${PROJECT_SOURCE_DIR}/scenarios/rdbms --seeds 1 --quiet --out rdbms-scenarios
         PART services PROCESSORS 2)
