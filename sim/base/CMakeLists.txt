wg_folder_library(sim_base)
target_compile_definitions(sim_base PUBLIC WG_VERSION="${PROJECT_VERSION}" PRIVATE _GNU_SOURCE=)
