/* The log of a life, and what has become of each of its records. The marks are in shared memory,
 * because the keeper serves some sinks and reads others. */
#ifndef SIM_KIT_GUIDED_LEDGER_H
#define SIM_KIT_GUIDED_LEDGER_H

#include "sim/base/facts.h"
#include "sim/kit/fuzzer/libfuzzer/life.h"
#include "waggle/record.h"

#include <stdatomic.h>

enum { KIT_MOST_POSITIONS = KIT_LIFE_STEPS * KIT_MOST_REPEATS + 2 };

/* All-zero is empty. Positions count from 1. */
struct kit_life_log {
    struct kit_log_run { /* a record, and the copies that follow it */
        const struct wg_record *record;
        wg_position first, last;
    } runs[KIT_LIFE_STEPS + 1];
    uint32_t run_count;
    wg_position last;
};

/* `record` is borrowed, and is NULL unless the step has a valid one. */
void kit_log_take_step(struct kit_life_log *log, const struct kit_life_step *step,
                       const struct wg_record *record);
struct wg_record kit_log_record(const struct kit_life_log *log, wg_position position);

enum kit_mark {
    KIT_OFFERED = 1,
    KIT_EXCUSED = 2, /* by a filter or by `skip` */
    KIT_DURABLE = 4  /* in the default sink or a simulated service */
};

struct kit_ledger {
    wg_position last;         /* of the log so far */
    wg_position acknowledged; /* the highest position, also before a rewind */
    int64_t clock_ms;         /* of the exporter, at the end */
    atomic_bool sees_sink;    /* in this life or an earlier one, so KIT_DURABLE tells the truth */
    atomic_bool was_refused;  /* an HTTP request or document, without an injected failure */
    atomic_uchar marks[KIT_MOST_POSITIONS];
};

void kit_ledger_clear(struct kit_ledger *ledger);
/* Ignores a position outside the log. */
void kit_ledger_mark(struct kit_ledger *ledger, wg_position position, enum kit_mark mark);
/* Returns the first record that the acknowledgement must not cover, or 0. */
wg_position kit_ledger_acknowledge(struct kit_ledger *ledger, wg_position position);

/* Whether the sink must have that record. */
static inline bool kit_ledger_owes(const struct kit_ledger *ledger, wg_position position) {
    return position <= ledger->acknowledged &&
           (ledger->marks[position] & (KIT_OFFERED | KIT_EXCUSED)) == KIT_OFFERED;
}

#endif
