wg_folder_library(sim_kit SUBFOLDERS target target/coverage cases cases/baselines cases/generator
                  findings summary card card/shards fuzzer fuzzer/libfuzzer
                  DEPS sim_shrink sim_swarm sim_tools_formats)
foreach(file sitecustomize.py waggle_probes.py waggle_report.py)
  list(APPEND tools python:${file}:exporters/python-coverage/${file})
endforeach()
wg_embed_files(sim_kit kit_coverage_tool sim/kit/target/coverage/coverage.h ${tools})
set(script ${PROJECT_SOURCE_DIR}/sim/embed_binary.cmake)
add_custom_command(OUTPUT kit_fuzz_library.c
                   COMMAND ${CMAKE_COMMAND} -DFILE=$<TARGET_FILE:wg_fuzz_hook> -DNAME=kit_fuzz_library
                           -DHEADER=sim/kit/fuzzer/libfuzzer/keeper.h -P ${script}
                   DEPENDS ${script} wg_fuzz_hook VERBATIM)
target_sources(sim_kit PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/kit_fuzz_library.c)
