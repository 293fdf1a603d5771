# wg_clang_runtimes(variable): the folder with libFuzzer and the sanitizer libraries of this system's
# default clang. Building the program needs no clang, so it may not be installed yet.
function(wg_clang_runtimes variable)
  execute_process(COMMAND clang --rtlib=compiler-rt -print-libgcc-file-name
                  OUTPUT_VARIABLE builtins OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  if(builtins)
    cmake_path(GET builtins PARENT_PATH folder)
  else()
    execute_process(COMMAND ${CMAKE_COMMAND} -E env LC_ALL=C apt-cache depends clang
                    OUTPUT_VARIABLE dependencies ERROR_QUIET)
    if(dependencies MATCHES "Depends: clang-([0-9]+)")
      set(folder /usr/lib/clang/${CMAKE_MATCH_1}/lib/linux)
    else()
      set(folder /clang-was-not-found/see-waggle-fuzz.pc) # appears in the linker's error message
    endif()
  endif()
  if(NOT EXISTS "${folder}" AND folder MATCHES "^(.*/lib)/[^/]+-linux-[^/]+$")
    set(folder ${CMAKE_MATCH_1}/linux) # Debian's layout; clang guesses another while they are absent
  endif()
  set(${variable} ${folder} PARENT_SCOPE)
endfunction()
