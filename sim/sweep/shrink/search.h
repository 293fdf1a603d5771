/* Inside of the shrinker. A pass makes some edits of the document and asks for a decision: they
 * stay if the scenario is valid and still fails in its way, and are taken back otherwise. */
#ifndef SIM_SHRINK_SEARCH_H
#define SIM_SHRINK_SEARCH_H

#include "sim/sweep/shrink/document.h"
#include "sim/sweep/shrink/shrink.h"

struct shrink_edit {
    struct shrink_node *node;
    int64_t old_value;
    bool was_struck;
    char *old_text; /* NULL = it was not changed */
};

struct shrink_search {
    const struct shrink_runner *runner;
    const struct wg_run_result *failed;
    struct shrink_node root;
    /* the best so far */
    struct sim_scenario *scenario;
    char *meaning; /* its dump */
    uint64_t seed;
    wg_time failed_at;
    struct wg_run_result run;
    uint32_t gains; /* how often it has changed */

    uint32_t other_seeds; /* that a candidate gets if it does not fail with `seed` */
    bool without_runs;    /* only edits that leave the meaning alone stay */
    bool stopped;
    struct shrink_edit *edits; /* since the last decision */
    uint32_t edit_count, edit_room;
    struct json_t *in_vain; /* the set of meanings with seeds that were run */
};

/* --- search.c --- */
/* Both take NULL. Setting brings a node back that was struck out. */
void shrink_strike(struct shrink_search *search, struct shrink_node *node);
void shrink_set(struct shrink_search *search, struct shrink_node *node, int64_t value);
/* Makes the scalar this string. */
void shrink_set_text(struct shrink_search *search, struct shrink_node *node, const char *text);
/* Whether the edits stay; false if there were none. */
bool shrink_decide(struct shrink_search *search);
/* Begins with this scenario, if it fails. */
bool shrink_begin(struct shrink_search *search, const struct sim_scenario *scenario);
void shrink_search_done(struct shrink_search *search);
/* The node under a key of the top level. */
struct shrink_node *shrink_part(const struct shrink_search *search, const char *key);

/* --- parts.c --- */
void shrink_defaults(struct shrink_search *search);
/* Tries each entry of `faults` or `steps` without its wait for the other list. */
void shrink_cross_links(struct shrink_search *search, struct shrink_node *list);
void shrink_entries(struct shrink_search *search, struct shrink_node *list);
/* Entries of `list` with all that refers to them by `key`. */
void shrink_named(struct shrink_search *search, const char *list, const char *key);
void shrink_settings(struct shrink_search *search);
void shrink_partitions(struct shrink_search *search);
void shrink_brokers(struct shrink_search *search);

/* --- values.c --- */
/* Leaves only the types of all generated records. Returns whether that changed them, and stays. */
bool shrink_to_default_values(struct shrink_search *search);
void shrink_values(struct shrink_search *search);

/* --- amounts.c --- */
void shrink_aftermath(struct shrink_search *search);
/* All workloads at once, to a small part. */
void shrink_heavy_load(struct shrink_search *search);
/* The load keeps about as many bursts. */
void shrink_quiet_periods(struct shrink_search *search);
void shrink_load(struct shrink_search *search);
void shrink_waits(struct shrink_search *search);
void shrink_ends(struct shrink_search *search);
void shrink_fault_amounts(struct shrink_search *search);

#endif
