/* See work_json.h. */
#include "sim/kit/target/work_json.h"

#include "sim/base/memory.h"
#include "sim/os/work.h"
#include "waggle/node.h"

static const char *const purposes[SIM_PURPOSE_COUNT] = {"setup",      "learning",     "cases",
                                                        "references", "confirmation", "shrinking"};
static const char *const units[SIM_WORK_UNIT_COUNT] = {"runs", "process_starts", "opens", "records",
                                                       "waiting_ms"};

static void add(json_t *work, const char *purpose, const char *unit, json_int_t amount) {
    if (json_object_get(work, purpose) == NULL) {
        json_object_set_new(work, purpose, json_object());
    }
    json_t *counts = json_object_get(work, purpose);
    uint64_t sum = (uint64_t)json_integer_value(json_object_get(counts, unit)) + (uint64_t)amount;
    json_object_set_new(counts, unit, json_integer((json_int_t)sum));
}

json_t *kit_work_json(void) {
    json_t *work = sim_must(json_object());
    for (enum sim_purpose purpose = 0; purpose < SIM_PURPOSE_COUNT; purpose++) {
        for (enum sim_work_unit unit = 0; unit < SIM_WORK_UNIT_COUNT; unit++) {
            int64_t done = sim_work_done(purpose, unit) / (unit == SIM_WORK_WAITING_NS ? WG_MS : 1);
            add(work, "total", units[unit], done);
            add(work, purposes[purpose], units[unit], done);
        }
    }
    return work;
}

void kit_work_add(json_t *sum, json_t *work) {
    const char *purpose, *unit;
    json_t *counts, *amount;
    json_object_foreach(work, purpose, counts) {
        json_object_foreach(counts, unit, amount) {
            add(sum, purpose, unit, json_integer_value(amount));
        }
    }
}
