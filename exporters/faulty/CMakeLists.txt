wg_library(wg_exporter_faulty OPTIMIZE 1 SOURCES faulty.c faulty_args.c faulty_deeds.c DEPS wg_exporter_common)
