wg_folder_library(sim_base OPTIMIZE 2 BUSY_IN_TESTS DEPS ${CMAKE_DL_LIBS})
target_include_directories(sim_base SYSTEM PRIVATE ${ZSTD_INCLUDE_DIRS})
target_compile_definitions(sim_base PUBLIC WG_VERSION="${PROJECT_VERSION}" PRIVATE _GNU_SOURCE=)
target_compile_definitions(sim_base PRIVATE WG_DEBUG_BUILD=$<CONFIG:Debug>)
