wg_folder_library(sim_scenario_bpmn OPTIMIZE g DEPS sim_os sim_spec wg_codec wg_feel)
# Rows of tables may leave out what a default is right for.
target_compile_options(sim_scenario_bpmn PRIVATE -Wno-missing-field-initializers)
