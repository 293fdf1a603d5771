# The checkers share no code with the engine, only the IDs, enums and structs of waggle/*.h.
wg_folder_library(sim_judges OPTIMIZE 1 BUSY_IN_TESTS SUBFOLDERS models rules/* DEPS sim_base PkgConfig::JANSSON)
if(WG_OPTIMIZE_BY_LIBRARY)
  file(GLOB inner_loops *.c models/*.c)
  set_source_files_properties(${inner_loops} PROPERTIES COMPILE_OPTIONS -O3)
endif()
