/* Gives each input its verdict on delivery: the plugin must catch up once the failures have ended,
 * and its sink must have what it has acknowledged. */
#ifndef SIM_KIT_GUIDED_DELIVERY_H
#define SIM_KIT_GUIDED_DELIVERY_H

#include "sim/kit/fuzzer/libfuzzer/player.h"
#include "sim/world/spec/stand_in.h"

/* The caller sets the first group of members, and zeroes the rest. */
struct kit_delivery {
    const struct kit_target *target;
    struct kit_worker *worker;
    void (*play)(struct kit_play *play); /* on an empty sink */
    bool (*has_new_coverage)(void);

    /* What the plugin has shown in this process. */
    struct sim_stand_in ordinary; /* a record that it acknowledges without further ones, if known */
    uint64_t tried_intents[UINT8_MAX + 1]; /* in search of that, by value type */
    uint32_t patient_tries;
    uint32_t needed_rounds;
    int64_t credit[2]; /* for reading the sink, after inputs without and with a failure */
};

/* Plays the life, more than once if necessary. A finding ends the process. Returns false if the
 * plugin is stuck, but records that contradict each other may be to blame. */
bool kit_check_delivery(struct kit_delivery *delivery, const struct kit_life *life,
                        const struct wg_record *const *records);

/* Sends a request to the keeper, and waits until it is done. */
void kit_ask_keeper(struct kit_worker *worker, enum kit_request request);

#endif
