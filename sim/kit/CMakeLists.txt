# What `waggle plugin` does to an exporter, as scenarios. Running them is the command's job.
wg_library(sim_kit SOURCES advice.c card.c cut.c hostile.c plan.c probe.c situations.c target.c
           DEPS sim_scenario wg_reports wg_import)
target_compile_definitions(sim_kit PRIVATE _GNU_SOURCE)
