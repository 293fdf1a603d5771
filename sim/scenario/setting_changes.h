/* The settings that differ between two stored copies of a scenario. The files are compared as YAML,
 * so they may come from any version, and their exporters need not exist. */
#ifndef SIM_SCENARIO_SETTING_CHANGES_H
#define SIM_SCENARIO_SETTING_CHANGES_H

/* A new list of { key, before, after }, where null means not set. NULL if a file is unreadable. */
struct json_t *sim_setting_changes(const char *before_path, const char *after_path);

#endif
