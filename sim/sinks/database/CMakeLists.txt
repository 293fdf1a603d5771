wg_folder_library(sim_database OPTIMIZE g
                  SUBFOLDERS private DEPS sim_os sim_secrets sim_tcp_proxy sim_sink_model wg_base)
add_subdirectory(private/user_name)
wg_embed_library(sim_database sim_user_name_library sim/sinks/database/private/programs.h wg_user_name)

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
