wg_folder_library(sim_scenario_bpmn DEPS PkgConfig::XML sim_spec wg_codec wg_feel)
