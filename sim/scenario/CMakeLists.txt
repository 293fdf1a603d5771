# What a scenario says, for those that carry it out.
wg_library(sim_scenario_data SOURCES process.c step_table.c trigger_table.c verdict_rules.c DEPS sim_kernel)
# The reader of a broker's Spring configuration. It needs nothing else of this folder.
wg_library(sim_spring
  SOURCES spring.c spring_environment.c spring_load.c spring_names.c spring_placeholders.c
          spring_profiles.c spring_source.c spring_yaml.c
  DEPS PkgConfig::YAML PkgConfig::JANSSON)
# Its reader knows faults by their rows, and the rows lead into the cluster: so it is above that.
wg_library(sim_scenario
  SOURCES diagnostics.c yaml_tree.c yaml_characters.c yaml_ambiguous.c loader.c load_values.c load_args.c load_cluster.c
          load_workload.c load_processes.c load_bpmn.c bpmn.c bpmn_paths.c bpmn_values.c
          bpmn_activities.c bpmn_alone.c bpmn_answers.c bpmn_events.c bpmn_flows.c bpmn_plain.c
          bpmn_properties.c
          load_program.c load_exporters_from.c
          load_faults.c load_services.c load_expect.c load_tolerate.c load_steps.c scenario_check.c scenario_load.c
          scenario_dump.c scenario_locate.c load_records.c exporter_table.c search_args.c
          load_secrets.c move_copy.c origin.c paths.c yaml_write.c
  DEPS sim_scenario_data sim_secrets sim_spring sim_run sim_judges wg_feel wg_codec wg_import PkgConfig::YAML PkgConfig::XML PkgConfig::JANSSON)
# Rows of fields may leave out what a default is right for.
target_compile_options(sim_scenario PRIVATE -Wno-missing-field-initializers)
