/* The settings that a scenario states, and the same scenario without some of them: the loader then
 * gives them their defaults. Each exporter counts as a setting too, if there are several.
 *
 * Not listed are the load, the keys that choose the model (such as `preset` and `version`), and the
 * args of an exporter that could reach a real system, where a default might name another one. */
#ifndef SIM_SCENARIO_STATED_SETTINGS_H
#define SIM_SCENARIO_STATED_SETTINGS_H

#include "sim/scenario/loader.h"

enum sim_setting_kind {
    SIM_SETTING_OF_CLUSTER,
    SIM_SETTING_OF_SHAPE, /* the number of brokers, partitions or replicas */
    SIM_SETTING_OF_SINK,
    SIM_SETTING_ARGUMENT,
    SIM_SETTING_EXPORTER
};

struct sim_setting {
    enum sim_setting_kind kind;
    uint32_t number;      /* its place in a choice */
    char *key;            /* as --set takes it */
    char *name;           /* within its owner: "bulk.size"; of an exporter, its ID */
    char *owner;          /* the ID of its exporter or service, or NULL */
    char *value;          /* with secrets masked; NULL unless it is a single value */
    const char *standard; /* the default; NULL if there is none, or it depends on other keys */
};

struct sim_settings {
    struct sim_setting *all;
    uint32_t count;
    uint32_t numbers; /* the length of a choice */
};

/* Those whose default is valid and makes a difference. The file is read again. */
struct sim_settings sim_settings_of(const struct sim_scenario *scenario);
void sim_settings_done(struct sim_settings *settings);

/* A choice is a string with one character for each number, which is this one if it is left out. */
#define SIM_CHOSEN 'x'
/* A new choice of nothing. */
char *sim_choice_new(const struct sim_settings *settings);
/* Reads the file again; NULL if the result is invalid. `ret_places` may be NULL; otherwise it gets
 * the new index of each exporter, or -1. */
struct sim_scenario *sim_scenario_without(const struct sim_scenario *scenario, const char *choice,
                                          int32_t ret_places[SIM_EXPORTERS_MAX]);
/* Whether it is built in, and so is its sink. */
bool sim_exporter_is_simulated(const struct sim_exporter_options *exporter);

/* --- for the loader, which passes on the `omission` of its overlay; that may be NULL */

struct sim_omission;
/* Of scenario_load.c. */
void sim_exporter_options_done(struct sim_exporter_options *exporter);
/* Before the keys are read. */
void sim_omit_keys(struct sim_omission *omission, struct sim_yaml_tree *tree);
/* Once the sinks are known, and before the args get the defaults of their version. */
void sim_omit_args(struct sim_omission *omission, struct sim_scenario *scenario);
/* At the end. */
void sim_omit_exporters(struct sim_omission *omission, struct sim_scenario *scenario);

#endif
