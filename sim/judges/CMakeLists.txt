# The checkers share no code with the engine, only the IDs, enums and structs of waggle/*.h.
wg_folder_library(sim_judges SUBFOLDERS models rules/* DEPS sim_base PkgConfig::JANSSON)
