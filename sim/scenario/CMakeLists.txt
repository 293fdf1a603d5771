wg_folder_library(sim_scenario OPTIMIZE g DEPS sim_database sim_faults sim_scenario_bpmn sim_deployment wg_import
                  wg_exporter_loader wg_exporter_stdio)
# Rows of fields may leave out what a default is right for.
target_compile_options(sim_scenario PRIVATE -Wno-missing-field-initializers)

file(GLOB histories CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}/histories histories/*)
list(TRANSFORM histories REPLACE "^(.*)[.](.*)$" "\\2:\\1:sim/scenario/histories/\\0")
wg_embed_files(sim_scenario sim_builtin_file sim/scenario/histories.h ${histories})
