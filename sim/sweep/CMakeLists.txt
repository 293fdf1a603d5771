wg_folder_library(sim_sweep OPTIMIZE g DEPS sim_run sim_scenario wg_html)

# Results do not depend on the compiler, its options or the folder, so only sources identify a build.
set(patterns sim/scenario/histories/* exporters/python-hook/*.py exporters/java-host/src/*.java)
foreach(folder engine exporters reports sim)
  list(APPEND patterns ${folder}/*.[ch])
endforeach()
set(sources "")
foreach(pattern IN LISTS patterns)
  file(GLOB_RECURSE found CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/${pattern})
  list(APPEND sources ${found})
endforeach()
list(FILTER sources EXCLUDE REGEX "^exporters/template/|/[.]")
set(list ${CMAKE_CURRENT_BINARY_DIR}/sources.txt)
file(CONFIGURE OUTPUT ${list} CONTENT "${sources}" @ONLY)
list(TRANSFORM sources PREPEND ${PROJECT_SOURCE_DIR}/)
set(script ${CMAKE_CURRENT_SOURCE_DIR}/source_hash.cmake)
add_custom_command(OUTPUT source_hash.c
                   COMMAND ${CMAKE_COMMAND} -DROOT=${PROJECT_SOURCE_DIR} -DLIST=${list} -DOUT=source_hash.c
                           -P ${script}
                   DEPENDS ${script} ${list} ${sources} VERBATIM)
target_sources(sim_sweep PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/source_hash.c)
