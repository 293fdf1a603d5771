/* The store of objects that all brokers share for their backups (waggle/store.h), as a service far
 * away: a call travels there, is carried out at one moment, and its answer travels back. Contents
 * are kept by reference, and may be excerpts (disk_excerpt.h). What it has done is told as facts
 * (OBJECT). */
#ifndef SIM_WORLD_SIM_STORE_H
#define SIM_WORLD_SIM_STORE_H

#include "sim/base/facts.h"
#include "sim/world/kernel/choice.h"
#include "sim/world/spec/scenario.h"
#include "sim/world/store_faults.h"

struct sim_store;

struct sim_store *sim_store_new(const struct sim_store_options *options, uint32_t brokers,
                                struct sim_choices *choices,
                                void (*fact)(void *ctx, const struct sim_fact *fact), void *ctx);
void sim_store_free(struct sim_store *store);

void sim_store_set_faults(struct sim_store *store, const struct sim_store_faults *faults);
/* How many calls that has happened to. */
uint64_t sim_store_count(const struct sim_store *store, enum sim_store_mishap mishap);
/* When the last call ends that a fault has made fail, corrupted or delayed; 0 = there was none. */
wg_time sim_store_troubled_until(const struct sim_store *store);
/* Whether that broker has a single upload under way that takes a minute or more. */
bool sim_store_has_long_upload(const struct sim_store *store, wg_node_id node, wg_time now);

/* For judges: objects as the store was given them, before any damage of its own. */
void sim_store_look(const struct sim_store *store, const char *prefix,
                    void (*each)(void *ctx, const char *name, uint64_t size, bool damaged),
                    void *ctx);
uint64_t sim_store_read(const struct sim_store *store, const char *name, uint64_t offset, void *out,
                        uint64_t len);

/* A call on its way. */
struct sim_errand {
    struct wg_store_answer answer; /* once it is done; first, so that who has it can free all */
    struct wg_store_call call;     /* with texts of its own */
    wg_node_id node;
    wg_partition_id partition;
    uint64_t incarnation; /* of the process that waits */
    bool done;
    bool is_hit; /* a fault failed or delayed it, or a call before it on the line */
    char *texts; /* of call and answer */
    char version[24];
    const char **names;
};

/* Takes the call with its content; *ret_at = when it reaches the store. */
struct sim_errand *sim_store_send(struct sim_store *store, wg_node_id node,
                                  wg_partition_id partition, const struct wg_store_call *call,
                                  wg_time now, wg_time *ret_at);
/* It is there: does what is asked for. Returns when the answer is back. */
wg_time sim_store_do(struct sim_store *store, struct sim_errand *errand, wg_time now);
void sim_errand_free(struct sim_errand *errand);

#endif
