/* A reference run: what the sink holds after the records were exported once, without faults. */
#ifndef SIM_STORAGE_CHECKS_REFERENCE_H
#define SIM_STORAGE_CHECKS_REFERENCE_H

#include "sim/exporter_host/storage_checks/reference_feed.h"
#include "sim/exporter_host/storage_checks/subject.h"

#define SIM_NEEDS_EMPTY_SINK                                                                       \
    "a reference run needs an empty sink: give sink.clear (--clear), or name the storage after "   \
    "${run.id} or ${run.folder}"

struct sim_reference {
    enum sim_reference_variant variant;
    char problem[512];    /* why there is no result; "" = there is one */
    bool has_failed;       /* the problem is that the exporter or a listing failed in it */
    bool is_blamed;        /* the exporter has, although its records were valid */
    bool has_crashed;
    bool is_misconfigured; /* the problem is an error in the scenario */
    struct sim_rowset state;
    bool state_changed; /* it is not that of the empty sink */
    struct sim_stored *stored; /* what `contents` listed, sorted */
    size_t stored_count;
};

/* `after_run`: the state at the end of the run, or NULL. Results are cached within the process, and
 * each stays valid during the next SIM_REFERENCES_KEPT - 1 calls. */
#define SIM_REFERENCES_KEPT 32
const struct sim_reference *sim_reference_run(struct sim_subject *subject,
                                              const struct sim_feed *feed,
                                              enum sim_reference_variant variant,
                                              const struct sim_rowset *after_run);
/* Adds a violation, and returns true, if the problem of that run is the exporter's. */
bool sim_reference_blame(const struct sim_subject *subject, const struct sim_reference *reference);
/* Otherwise adds that violation, or the reason why the state is not checked. */
bool sim_reference_has_result(const struct sim_subject *subject,
                              const struct sim_reference *reference);
/* Not cached. The caller reads the sink, so the result has at most a problem. */
void sim_reference_in_steps(const struct sim_subject *subject, const struct sim_feed *feed,
                            enum sim_reference_variant variant, struct sim_feed_steps *steps,
                            struct sim_reference *ret_reference);
/* Not cached, and always in a new process. The caller frees `state`. */
void sim_reference_of_stream(const struct sim_subject *subject, struct sim_feed_stream *stream,
                             enum sim_reference_variant variant,
                             struct sim_reference *ret_reference);

#endif
