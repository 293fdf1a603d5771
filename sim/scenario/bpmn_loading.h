/* BPMN files in a scenario. */
#ifndef SIM_SCENARIO_BPMN_LOADING_H
#define SIM_SCENARIO_BPMN_LOADING_H

#include "sim/scenario/bpmn/bpmn.h"
#include "sim/scenario/loader.h"

static inline struct wg_model sim_process_model(const struct sim_process *process) {
    return wg_model_on(wg_bytes_of(process->form, process->form_len));
}

/* load_bpmn.c */
/* Up to one byte more than a BPMN file may have, malloced. NULL: errno says why. */
char *sim_bpmn_read_file(const char *path, size_t *ret_len);
/* When the list `processes` has been read: adds the other processes of its files, and stand-ins. */
void sim_load_bpmn_others(struct sim_loader *loader, const struct sim_yaml_node *list);
/* Whether clients can start it: by something other than a timer. */
bool sim_process_needs_clients(const struct sim_process *process);

/* False if the builder has no valid process. */
bool sim_process_take_form(struct sim_process *process, const struct wg_model_builder *builder);
/* Compiles a process again that was found to be a plain one. */
void sim_load_bpmn_as_general(struct sim_loader *loader, const struct sim_yaml_node *node,
                              struct sim_process *process);

/* load_changes.c: when a workload has been read. */
void sim_load_instance_changes(struct sim_loader *loader, const struct sim_yaml_node *node,
                               struct sim_workload_options *workload);

/* bpmn_answers.c */
SIM_READER(sim_read_answers);
extern const struct sim_table sim_answer_keys;
/* Whether each is for something of the process that can be answered so. */
void sim_check_answers(struct sim_loader *loader, const struct sim_yaml_node *list,
                       const struct sim_process *process);

/* bpmn_alone.c: a BPMN file in the place of a scenario. */
bool sim_is_named_bpmn(const char *name);
bool sim_is_bpmn(const char *path, const char *text, size_t len);
/* The scenario around it, malloced; NULL after errors, which have the lines of the file. */
char *sim_scenario_around_bpmn(const char *path, struct sim_diagnostics *diagnostics);
/* The size of the batch that deploys a process whose text has `len` bytes. */
size_t sim_deployment_bytes(const struct sim_cluster_options *cluster,
                            const struct sim_process *process, size_t len);

#endif
