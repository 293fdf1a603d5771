/* What happens around a violation: faults, brokers, leaders, operators, and messages. */
#ifndef SIM_STORY_SURROUNDINGS_H
#define SIM_STORY_SURROUNDINGS_H

#include "sim/story/moments.h"
#include "sim/world/facts.h"
#include "waggle/trace.h"

#define SIM_LAST_MESSAGES 12u

/* The kinds that are told, as bits. */
#define SIM_SURROUNDINGS_FACTS                                                                     \
    (1ULL << SIM_FACT_PHASE | 1ULL << SIM_FACT_BROKER_START | 1ULL << SIM_FACT_BROKER_END |        \
     1ULL << SIM_FACT_FAULT_BEGIN | 1ULL << SIM_FACT_FAULT_END | 1ULL << SIM_FACT_ADMIN |          \
     1ULL << SIM_FACT_RESTORED | 1ULL << SIM_FACT_DISK_ERROR | 1ULL << SIM_FACT_DISK_SPACE)
#define SIM_SURROUNDINGS_CLAIMS                                                                    \
    (1ULL << WG_CLAIM_ROLE | 1ULL << WG_CLAIM_VOTE | 1ULL << WG_CLAIM_TRUNCATE |                   \
     1ULL << WG_CLAIM_SNAPSHOT | 1ULL << WG_CLAIM_SNAPSHOT_RECEIVED | 1ULL << WG_CLAIM_COMPACT |   \
     1ULL << WG_CLAIM_PARTITION_FAILED)

struct sim_surroundings {
    struct sim_moments *moments;
    struct sim_fact messages[SIM_LAST_MESSAGES]; /* a ring, of those that arrived or were lost */
    uint64_t message_count;
};

void sim_surroundings_fact(struct sim_surroundings *around, const struct sim_fact *fact);
void sim_surroundings_claim(struct sim_surroundings *around, wg_node_id node,
                            const struct wg_claim *claim);
/* Takes any fact. */
void sim_surroundings_message(struct sim_surroundings *around, const struct sim_fact *fact);
/* The last ones before the violation: a list of `at_ns` and `text`. */
struct json_t *sim_surroundings_messages(const struct sim_surroundings *around);
/* "got killed", by enum sim_end. */
const char *sim_end_phrase(uint64_t end);

#endif
