/* The rare events of a cluster in words: faults, brokers, leaders, operators. */
#ifndef SIM_STORY_SENTENCES_H
#define SIM_STORY_SENTENCES_H

#include "sim/base/facts.h"
#include "sim/run/cluster/hooks.h"
#include "sim/run/story/moments.h"
#include "waggle/trace.h"

/* Kinds as bits: all that have a sentence. */
#define SIM_WORDED_FACTS                                                                           \
    (SIM_BOXED_FACTS | 1ULL << SIM_FACT_ADMIN | 1ULL << SIM_FACT_DISK_ERROR |                      \
     1ULL << SIM_FACT_DISK_SPACE)
#define SIM_WORDED_CLAIMS                                                                          \
    (SIM_BOXED_CLAIMS | 1ULL << WG_CLAIM_VOTE | 1ULL << WG_CLAIM_SNAPSHOT |                        \
     1ULL << WG_CLAIM_COMPACT)

/* The text is empty if it is not worth telling. */
struct sim_moment sim_fact_sentence(const struct sim_cluster *c, const struct sim_fact *fact);
struct sim_moment sim_claim_sentence(wg_node_id node, const struct wg_claim *claim);
/* "got killed", by enum sim_end. */
const char *sim_end_phrase(uint64_t end);

/* Into the black box: a run that ends its process leaves nothing else. */
void sim_box_fact(const struct sim_cluster *c, const struct sim_fact *fact);
void sim_box_claim(const struct sim_cluster *c, wg_node_id node, const struct wg_claim *claim);

#endif
