wg_library(sim_shrink
  SOURCES amounts.c document.c parts.c quantity.c search.c shrink.c
  DEPS sim_scenario wg_reports)
target_compile_definitions(sim_shrink PRIVATE _GNU_SOURCE)
