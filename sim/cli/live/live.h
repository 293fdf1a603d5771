/* The inside of a live session. live_session.c takes requests and serves the management API, and
 * drive.c has the routes that change a run. Those that only read it are in readings.c. */
#ifndef SIM_LIVE_LIVE_H
#define SIM_LIVE_LIVE_H

#include "sim/base/text.h"
#include "sim/cli/live/channel.h"
#include "sim/cli/live/documents.h"
#include "sim/cli/live/live_session.h"
#include "sim/run/cluster/session.h"

#define LIVE_PREFIX "/waggle/"

/* Copies of the exporters' storage (storage.c). */
struct live_storage {
    char *root; /* a temporary folder, or NULL */
    uint32_t copy_count;
    char *final_copy;   /* made before the final checks, or NULL */
    struct text *flaws; /* by exporter, after those checks: why its database is not the run's */
};

struct live {
    struct sim_driver driver; /* first */
    struct live_options options;
    struct live_channel channel;
    FILE *file;
    int64_t answered_ns; /* real time of the last answer */
    /* Continues the open request when its wait has ended, and returns whether it waits again. */
    bool (*resume)(struct live *live);
    struct sim_fault_options fault; /* that waits for its moment */
    struct sim_step_options step;   /* same */
    uint32_t ending_fault;          /* same; from 1 */
    wg_time wait_limit;             /* of the open condition */
    wg_time own_duration;           /* the scenario's, before the session */
    bool is_driven;                 /* a route under LIVE_PREFIX was used */
    bool owes_verdict;              /* `finish` or `check` has not been answered yet */
    bool stays;                     /* `check` has come, but `finish` has not */
    const struct wg_run_result *result; /* NULL until the run has been checked */
    struct live_documents documents;
    struct live_storage storage;
};

/* --- drive.c --- */
/* Whether the run goes on now. If not, the request has been answered, or `owes_verdict` is set.
 * `route` follows LIVE_PREFIX. */
bool live_drive(struct live *live, const struct http_request *request, const char *route);
/* Makes the scenario last beyond that time, if the session has driven it, and saves it. */
void live_extend(struct live *live, wg_time until);
bool live_is_full(const struct live *live);
/* Healing a fault adds its `for` to the file, which moves the faults below it. */
void live_update_fault_lines(const struct live *live, const struct wg_run_result *result);

/* --- readings.c --- */
/* Writes JSON or, as `*ret_is_text` says, plain text. Returns false with the reason in `out`. */
bool live_read(struct live *live, const char *route, struct text *out, bool *ret_is_text);

/* --- figures.c --- */
/* Writes a number, or returns false with the reason. `owner` is an ID, or empty for the cluster. */
bool live_read_figure(const struct live *live, const char *name, const char *owner,
                      struct text *out);
/* Appends the known figures of the result as members of a JSON object, each after a comma. */
void live_write_figures(const struct live *live, struct text *out);
/* False, with the reason in `out`, if there is no such exporter. */
bool live_find_exporter(const struct live *live, const char *id, uint32_t *ret_exporter,
                        struct text *out);
/* False, with the reason in `out`, if the exporter stores its records outside the simulation. */
bool live_sees_sink(const struct live *live, uint32_t exporter, wg_partition_id partition,
                    struct text *out);

/* --- storage.c: these write a path or URL, or return false with the reason --- */
bool live_read_folder(struct live *live, struct text *out);
bool live_read_database(struct live *live, uint32_t exporter, struct text *out);
/* A file with the URL of a private server, whose password a client cannot get over HTTP. */
bool live_read_login(struct live *live, uint32_t exporter, struct text *out);
/* Around the final checks, so that both can still be read afterwards. */
void live_storage_save(struct live *live);
void live_storage_restore(struct live *live);
void live_storage_done(struct live *live);

/* --- verdict.c --- */
/* The response to `finish` and `check`, from `live->result`. */
void live_write_verdict(const struct live *live, struct text *out);

#endif
