wg_library(sim_secrets SOURCES secrets.c encodings.c detect.c environment.c masked_pipe.c
           DEPS wg_references)
target_compile_definitions(sim_secrets PRIVATE _GNU_SOURCE)
