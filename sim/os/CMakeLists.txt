# Only the headers of these libraries are needed: they are loaded on first use (late.h, http_door.c).
if(MICROHTTPD_FOUND)
  set(unused_server no_http.c)
else()
  message(STATUS "libmicrohttpd-dev is missing: `waggle live-api` will say so instead of serving")
  set(unused_server http_door.c)
endif()
wg_folder_library(sim_os OPTIMIZE 1 EXCEPT ${unused_server} DEPS ${CMAKE_DL_LIBS} sim_base wg_base)
target_include_directories(sim_os SYSTEM PUBLIC ${CURL_INCLUDE_DIRS} ${CRYPTO_INCLUDE_DIRS} ${ZSTD_INCLUDE_DIRS}
                           ${ZLIB_INCLUDE_DIRS} ${XML_INCLUDE_DIRS} ${MICROHTTPD_INCLUDE_DIRS})
