wg_folder_library(sim_database OPTIMIZE 1
                  SUBFOLDERS private DEPS sim_os sim_secrets sim_tcp_proxy sim_sink_model wg_base)
add_subdirectory(private/user_name)
set(script ${PROJECT_SOURCE_DIR}/sim/embed_binary.cmake)
add_custom_command(OUTPUT sim_user_name_library.c
                   COMMAND ${CMAKE_COMMAND} -DFILE=$<TARGET_FILE:wg_user_name> -DNAME=sim_user_name_library
                           -DHEADER=sim/sinks/database/private/programs.h -P ${script}
                   DEPENDS ${script} wg_user_name VERBATIM)
target_sources(sim_database PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/sim_user_name_library.c)

# wg_database_driver(name package...): builds drivers/NAME*.c if pkg-config finds the headers of one of these client
# libraries, which is loaded when first needed (library.h).
function(wg_database_driver name package)
  pkg_search_module(CLIENT_${name} QUIET ${package} ${ARGN})
  if(CLIENT_${name}_FOUND)
    file(GLOB sources CONFIGURE_DEPENDS drivers/${name}*.c)
    target_sources(sim_database PRIVATE ${sources})
    target_include_directories(sim_database SYSTEM PRIVATE ${CLIENT_${name}_INCLUDE_DIRS})
  else()
    message(STATUS "The headers of ${package} are missing: `sink.database` will not support ${name}")
  endif()
  target_compile_definitions(sim_database PRIVATE WITH_${name}=$<BOOL:${CLIENT_${name}_FOUND}>)
endfunction()

wg_database_driver(postgresql libpq)
wg_database_driver(mysql libmariadb)
wg_database_driver(redis hiredis)
wg_database_driver(mongodb libmongoc-1.0 mongoc2)
wg_database_driver(kafka rdkafka>=1.6)
wg_database_driver(sqlite sqlite3>=3.26)
