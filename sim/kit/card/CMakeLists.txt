wg_folder_library(sim_kit_card OPTIMIZE 0 SUBFOLDERS shards DEPS sim_kit_summary)
