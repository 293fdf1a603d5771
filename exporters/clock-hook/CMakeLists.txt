# It is loaded into other programs, or comes before a sanitizer's runtime, so it gets no sanitizer
# or profiling.
foreach(property COMPILE_OPTIONS LINK_OPTIONS)
  get_directory_property(options ${property})
  list(FILTER options EXCLUDE REGEX "sanitize|coverage|profile")
  set_directory_properties(PROPERTIES ${property} "${options}")
endforeach()
add_library(wg_clock_objects OBJECT clocks.c threads.c deadlines.c timeouts.c timers.c
            signals.c sockets.c transfers.c file_times.c)
set_target_properties(wg_clock_objects PROPERTIES POSITION_INDEPENDENT_CODE ON)
# For programs. Waggle embeds this file.
add_library(wg_clock_hook MODULE preloaded.c $<TARGET_OBJECTS:wg_clock_objects>)
target_link_options(wg_clock_hook PRIVATE -s -pthread -fno-sanitize=all)
target_link_libraries(wg_clock_hook PRIVATE ${CMAKE_DL_LIBS})
# For shared objects, which find Waggle's own functions before those of the C library.
add_library(wg_clock_linked STATIC $<TARGET_OBJECTS:wg_clock_objects>)
target_link_libraries(wg_clock_linked PUBLIC ${CMAKE_DL_LIBS})
foreach(target wg_clock_objects wg_clock_hook)
  target_include_directories(${target} PRIVATE ${PROJECT_SOURCE_DIR})
  target_compile_definitions(${target} PRIVATE _GNU_SOURCE=)
  target_compile_options(${target} PRIVATE -O2 -U_FORTIFY_SOURCE -fno-sanitize=all
                         -fno-omit-frame-pointer -fno-optimize-sibling-calls)
endforeach()
