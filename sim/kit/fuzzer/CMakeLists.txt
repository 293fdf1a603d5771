wg_folder_library(sim_kit_fuzzer OPTIMIZE 1 SUBFOLDERS libfuzzer DEPS sim_kit_card)
set(script ${PROJECT_SOURCE_DIR}/sim/embed_binary.cmake)
add_custom_command(OUTPUT kit_fuzz_library.c
                   COMMAND ${CMAKE_COMMAND} -DFILE=$<TARGET_FILE:wg_fuzz_hook> -DNAME=kit_fuzz_library
                           -DHEADER=sim/kit/fuzzer/libfuzzer/keeper.h -P ${script}
                   DEPENDS ${script} wg_fuzz_hook VERBATIM)
target_sources(sim_kit_fuzzer PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/kit_fuzz_library.c)
