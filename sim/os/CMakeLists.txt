wg_library(sim_os SOURCES input_files.c scratch.c)
target_compile_definitions(sim_os PRIVATE _GNU_SOURCE)
