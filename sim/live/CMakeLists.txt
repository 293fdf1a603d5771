# The HTTP server of `waggle live-api` and of `${sink.url}`.
# Only the header of libmicrohttpd is needed: see http_door.c.
if(MICROHTTPD_FOUND)
  wg_library(sim_http_door SOURCES http_door.c DEPS ${CMAKE_DL_LIBS})
  target_include_directories(sim_http_door SYSTEM PRIVATE ${MICROHTTPD_INCLUDE_DIRS})
else()
  message(STATUS "libmicrohttpd-dev is missing: `waggle live-api` will say so instead of serving")
  wg_library(sim_http_door SOURCES no_http.c)
endif()
wg_library(sim_live SOURCES live_session.c DEPS sim_scenario sim_http_door)
target_compile_definitions(sim_http_door PRIVATE _GNU_SOURCE)
target_compile_definitions(sim_live PRIVATE _GNU_SOURCE)
