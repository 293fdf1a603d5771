/* Operations at the boundary of an exporter's external storage, and the faults that hit them.
 *
 * Each operation is an event that faults can wait for. The exporter is held at the operation while
 * such faults begin, so that they hit exactly this operation. Operations and hits are recorded: a
 * replay repeats them without a proxy or a tracer. */
#ifndef SIM_EXPORTER_HOST_SINK_OPERATIONS_H
#define SIM_EXPORTER_HOST_SINK_OPERATIONS_H

#include "sim/world/spec/scenario.h"
#include "sim/world/spec/trigger_table.h"
#include "waggle/exporter.h"

#define SIM_OPERATION_TEXT 200

/* Announces an operation that the exporter is about to make in the call of `ctx`. `event` is a
 * SIM_TRIGGER_*; FILE_WRITE and FILE_SYNC also count as FILE_OPERATION. `description` is shown
 * with a hit, with secrets masked. Virtual time and other brokers may move on meanwhile.
 * false: the broker was killed. Its processes still exist and are ended next. */
bool sim_sink_operation(struct wg_exporter_ctx *ctx, uint32_t event, const char *description);
/* Whether an active fault of that kind hits the operation announced last, considering its
 * `exporter`, `times` and `probability`. Returns its parameters, valid until the next call here,
 * or NULL. A hit is counted as the fault's effect and listed in the result. */
const uint64_t *sim_sink_fault_hits(struct wg_exporter_ctx *ctx, uint32_t fault_kind);
/* Added to `fault_kind`: a fault whose first parameter is this word cannot hit the operation. */
#define SIM_HIT_EXCEPT(word) (UINT32_C(0x10000) << (word))
#define SIM_HIT_KIND(fault_kind) ((fault_kind) & 0xffffu)
/* The instance acknowledges: holds it if a fault waits for that. */
void sim_sink_acknowledgement(struct wg_exporter_ctx *ctx, int64_t position);
/* Lets virtual time pass in the call, if that can wait. The broker may die meanwhile. */
void sim_sink_pause(struct wg_exporter_ctx *ctx, wg_time delay);
/* In a replay: repeats the next recorded entry if it is an operation or a hit. */
bool sim_sink_replay_next(struct wg_exporter_ctx *ctx);

#endif
