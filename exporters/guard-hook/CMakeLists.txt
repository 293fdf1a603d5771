# It comes before a sanitizer's runtime, so it gets no sanitizer or profiling.
foreach(property COMPILE_OPTIONS LINK_OPTIONS)
  get_directory_property(options ${property})
  list(FILTER options EXCLUDE REGEX "sanitize|coverage|profile")
  set_directory_properties(PROPERTIES ${property} "${options}")
endforeach()
add_library(wg_guard_hook STATIC files.c children.c)
target_link_libraries(wg_guard_hook PUBLIC wg_clock_linked)
target_include_directories(wg_guard_hook PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_definitions(wg_guard_hook PRIVATE _GNU_SOURCE=)
target_compile_options(wg_guard_hook PRIVATE -O2 -U_FORTIFY_SOURCE -U_FILE_OFFSET_BITS
                       -fno-sanitize=all -fno-omit-frame-pointer)
