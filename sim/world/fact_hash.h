/* Folds facts and claims into a run's hashes. Long contents go in by their length, head and tail:
 * journal frames carry a checksum of the rest in their head. */
#ifndef SIM_WORLD_FACT_HASH_H
#define SIM_WORLD_FACT_HASH_H

#include "sim/base/facts.h"
#include "sim/world/kernel/run_hash.h"
#include "waggle/trace.h"

#define SIM_FACT_HASH_HEAD 48u
#define SIM_FACT_HASH_TAIL 16u

static inline uint64_t sim_fact_digest_ends(const uint8_t *head, const uint8_t *tail,
                                            uint32_t len) {
    return wg_digest_step(wg_digest_bytes(head, SIM_FACT_HASH_HEAD, len), tail);
}

static inline uint64_t sim_fact_digest(const uint8_t *bytes, uint32_t len) {
    if (len <= SIM_FACT_HASH_HEAD + SIM_FACT_HASH_TAIL) {
        return wg_digest_bytes(bytes, len, 0);
    }
    return sim_fact_digest_ends(bytes, bytes + len - SIM_FACT_HASH_TAIL, len);
}

static inline bool sim_fact_lacks_digest(const struct sim_fact *fact) {
    return fact->len > 0 && fact->digest == 0;
}

static inline void sim_run_hash_digested(struct sim_run_hash *hash, const struct sim_fact *fact,
                                         uint64_t digest) {
    uint64_t words[] = {fact->kind, fact->node, fact->partition ^ digest, (uint64_t)fact->at,
                        fact->a,    fact->b,    fact->c,                  fact->d};
    sim_run_hash_words(hash, words);
}

static inline void sim_run_hash_fact(struct sim_run_hash *hash, const struct sim_fact *fact) {
    bool lacks = sim_fact_lacks_digest(fact);
    sim_run_hash_digested(hash, fact, lacks ? sim_fact_digest(fact->ptr, fact->len) : fact->digest);
}

static inline void sim_run_hash_writes(struct sim_run_hash *hash, struct sim_writes writes) {
    struct sim_run_hash so_far = *hash;
    while (writes.next < writes.end) {
        struct sim_fact fact = sim_writes_take(&writes);
        sim_run_hash_digested(&so_far, &fact, fact.digest);
    }
    *hash = so_far;
}

static inline void sim_run_hash_claim(struct sim_run_hash *hash, wg_time at, wg_node_id node,
                                      const struct wg_claim *claim) {
    uint64_t words[] = {claim->kind, node,     claim->partition, (uint64_t)at,
                        claim->a,    claim->b, claim->c,         claim->d};
    sim_run_hash_words(hash, words);
}

#endif
