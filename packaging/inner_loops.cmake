# Link-time optimisation makes runs a third faster, but takes longer than the rest of the build. So only the libraries
# in which a run spends its time get it, and only for the program: it links a second copy of each. Test programs link
# the ordinary copies, which a user's build does not compile.
set(WG_INNER_LOOPS
    wg_base wg_codec wg_journal wg_raft wg_logstream wg_state wg_processing wg_stream wg_exporting wg_engine
    sim_base sim_kernel sim_world sim_judges sim_observers sim_cluster wg_exporter_common)
# The files of other libraries that see every record. Their copies are linked first, and hide the ordinary ones.
set(WG_INNER_FILES
    sim/exporter_host/call_stack.c sim/exporter_host/plugin_calls.c sim/exporter_host/plugin_host.c
    sim/exporter_host/plugin_port.c sim/exporter_host/plugin_wait.c sim/exporter_host/refusals.c
    sim/exporter_host/sink_access/retries.c sim/exporter_host/sink_access/sim_sink.c sim/run/faults/work.c
    sim/run/story/delays.c reports/figures/latency.c)
list(TRANSFORM WG_INNER_FILES PREPEND ${PROJECT_SOURCE_DIR}/)

function(wg_add_optimized_copy library)
  set(copy ${library}_lto)
  get_target_property(folder ${library} SOURCE_DIR)
  get_target_property(sources ${library} SOURCES)
  add_library(${copy} STATIC)
  foreach(source ${sources})
    cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${folder})
    target_sources(${copy} PRIVATE ${source})
    get_property(options SOURCE ${source} TARGET_DIRECTORY ${library} PROPERTY COMPILE_OPTIONS)
    set_property(SOURCE ${source} PROPERTY COMPILE_OPTIONS ${options})
  endforeach()
  get_target_property(options ${library} COMPILE_OPTIONS)
  set_target_properties(${copy} PROPERTIES INTERPROCEDURAL_OPTIMIZATION ON COMPILE_OPTIONS "${options}"
                        ARCHIVE_OUTPUT_DIRECTORY lto
                        COMPILE_DEFINITIONS $<TARGET_PROPERTY:${library},COMPILE_DEFINITIONS>
                        INCLUDE_DIRECTORIES $<TARGET_PROPERTY:${library},INCLUDE_DIRECTORIES>)
  target_compile_options(${copy} PRIVATE $<$<C_COMPILER_ID:GNU>:-finline-small-functions>) # also at -O1
  target_compile_options(${library} PRIVATE -O1)
endfunction()

function(wg_add_optimized_copies)
  foreach(library ${WG_INNER_LOOPS})
    wg_add_optimized_copy(${library})
  endforeach()
  add_library(wg_inner_files OBJECT ${WG_INNER_FILES})
  set_target_properties(wg_inner_files PROPERTIES INTERPROCEDURAL_OPTIMIZATION ON
                        COMPILE_DEFINITIONS $<TARGET_PROPERTY:sim_run,COMPILE_DEFINITIONS>
                        INCLUDE_DIRECTORIES $<TARGET_PROPERTY:sim_run,INCLUDE_DIRECTORIES>)
endfunction()

# wg_link_optimized(program library...): for the program and the benchmarks. It links the files of all libraries, or of
# their optimised copies. Linking the targets would bring back the ordinary copies, as their dependencies.
function(wg_link_optimized program)
  if(NOT WG_LTO)
    target_link_libraries(${program} PRIVATE ${ARGN})
    return()
  endif()
  if(NOT TARGET wg_inner_files)
    wg_add_optimized_copies()
  endif()
  foreach(library ${ARGN})
    target_include_directories(${program} PRIVATE $<TARGET_PROPERTY:${library},INTERFACE_INCLUDE_DIRECTORIES>)
  endforeach()
  get_property(libraries GLOBAL PROPERTY WG_LIBRARIES)
  set(files "")
  set(others "")
  foreach(library ${libraries})
    get_property(dependencies TARGET ${library} PROPERTY LINK_LIBRARIES)
    list(APPEND others ${dependencies})
    if(library IN_LIST WG_INNER_LOOPS)
      set(library ${library}_lto)
    endif()
    set_property(TARGET ${library} PROPERTY OPTIMIZE_DEPENDENCIES ON)
    list(APPEND files $<TARGET_FILE:${library}>)
    add_dependencies(${program} ${library})
  endforeach()
  list(REMOVE_DUPLICATES others)
  list(REMOVE_ITEM others ${libraries} sim_search_engine) # whose objects are in sim_search
  list(FILTER others EXCLUDE REGEX "LINK_GROUP")
  target_link_libraries(${program} PRIVATE -Wl,--start-group ${files} ${others} -Wl,--end-group)
  set_property(TARGET ${program} PROPERTY INTERPROCEDURAL_OPTIMIZATION ON)
  set_property(TARGET ${program} APPEND PROPERTY LINK_DEPENDS ${files})
endfunction()
