# It is loaded into other programs, so it gets no sanitizer or profiling. The program embeds it.
foreach(property COMPILE_OPTIONS LINK_OPTIONS)
  get_directory_property(options ${property})
  list(FILTER options EXCLUDE REGEX "sanitize|coverage|profile")
  set_directory_properties(PROPERTIES ${property} "${options}")
endforeach()
add_library(wg_user_name MODULE user_name.c)
target_compile_options(wg_user_name PRIVATE -fno-sanitize=all)
target_link_options(wg_user_name PRIVATE -s -fno-sanitize=all)
