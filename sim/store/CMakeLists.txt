wg_library(sim_store SOURCES folder.c folder_list.c run_task.c setting.c settings.c placement.c catalog.c survey.c selection.c s3.c s3_xml.c aws_sign.c http.c http_redirect.c real_sink.c late.c unpack.c
           DEPS sim_secrets sim_services sim_spring wg_backup PkgConfig::XML ${CMAKE_DL_LIBS})
target_include_directories(sim_store SYSTEM PUBLIC ${CURL_INCLUDE_DIRS} ${CRYPTO_INCLUDE_DIRS} ${ZSTD_INCLUDE_DIRS} ${ZLIB_INCLUDE_DIRS})
target_compile_definitions(sim_store PRIVATE _GNU_SOURCE)
