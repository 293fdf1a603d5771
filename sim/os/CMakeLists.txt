# Only the headers of these libraries are needed: they are loaded on first use (late.h, http_door.c).
wg_folder_library(sim_os OPTIMIZE 1 DEPS ${CMAKE_DL_LIBS} sim_base wg_base)
target_include_directories(sim_os SYSTEM PUBLIC ${CURL_INCLUDE_DIRS} ${CRYPTO_INCLUDE_DIRS} ${ZSTD_INCLUDE_DIRS}
                           ${ZLIB_INCLUDE_DIRS} ${XML_INCLUDE_DIRS} ${MICROHTTPD_INCLUDE_DIRS})
