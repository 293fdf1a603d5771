/* Makes the copies of a scenario that Waggle keeps independent of the checkout.
 *
 * A copy names its files relative to itself, by way of the working directory of the run that wrote
 * it. Its `origin` key holds that directory and the original scenario file. If the copy has been
 * moved, the loader looks for a directory that has the original, and takes the files from there. */
#ifndef SIM_SCENARIO_ORIGIN_H
#define SIM_SCENARIO_ORIGIN_H

#include "sim/scenario/loader.h"

extern const struct sim_table sim_origin_keys;

/* Calls `visit` for each scalar of a scenario document that names an exporter's file or folder. */
void sim_each_path(const struct sim_yaml_node *root,
                   void (*visit)(void *ctx, struct sim_yaml_node *node), void *ctx);
/* The `origin.workingDirectory` of a scenario document, or NULL. */
struct sim_yaml_node *sim_working_directory_of(const struct sim_yaml_node *root);
/* Before the keys are read: sets `origin` and `project` of the scenario, and resolves the paths of
 * a copy. */
void sim_load_origin(struct sim_loader *loader);

/* Writing a copy of `scenario` into `folder`. With a NULL folder, paths stay absolute. */
struct sim_copy {
    const struct sim_scenario *scenario;
    const char *folder;
    bool has_relative_paths; /* so far */
};

/* How the copy names `path`. Files outside the project stay absolute. The caller frees it. */
char *sim_copy_path(struct sim_copy *copy, const char *path);
void sim_copy_write_path(struct sim_copy *copy, const char *path, FILE *out);
/* After all paths: writes the `origin` key, if the copy needs it for its paths or secrets. */
void sim_copy_write_origin(const struct sim_copy *copy, FILE *out);

#endif
