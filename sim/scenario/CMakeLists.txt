wg_folder_library(sim_scenario DEPS sim_database sim_faults sim_scenario_bpmn sim_deployment wg_import
                  wg_exporter_loader)
# Rows of fields may leave out what a default is right for.
target_compile_options(sim_scenario PRIVATE -Wno-missing-field-initializers)
