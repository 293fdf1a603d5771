/* Drives a simulated cluster from a test in C or C++ (docs/guides/drive-a-cluster.md).
 *
 * The simulator is the program `waggle`, in a child process. Virtual time passes only inside the
 * functions under "Driving". The run is saved as an ordinary scenario.
 *
 * A wrong argument, a condition that does not occur and a crash are errors: the library ends the
 * run, prints the cause, and does not return. If <cmocka.h> is included before this header, that
 * fails the current test. Otherwise the program exits with code 1; see wg_harness_open.
 *
 * Use a harness from one thread at a time. It stays valid until the program exits. */
#ifndef WAGGLE_HARNESS_H
#define WAGGLE_HARNESS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

struct wg_harness;

/* --- Starting and finishing ------------------------------------------------------------------- */

/* Runs the warm-up of that scenario file. `program` is the path or name of `waggle`; the variable
 * WAGGLE overrides it. After an error, `on_error` may leave by longjmp or an exception; if it is
 * NULL or returns, the program exits. Most tests use wg_harness_start instead. */
struct wg_harness *wg_harness_open(const char *scenario, uint64_t seed, const char *program,
                                   void (*on_error)(void));

/* Lets the scenario run to its end, heals all faults and runs every checker. Returns whether the
 * run passed, and prints the report if not. A program that exits without finishing each of its
 * runs gets the exit code 1. */
bool wg_harness_finish(struct wg_harness *h) __attribute__((warn_unused_result));

/* The command that repeats the run without the test. */
const char *wg_harness_replay_command(const struct wg_harness *h);

/* --- Driving ---------------------------------------------------------------------------------- */

/* "30s" */
void wg_harness_run_for(struct wg_harness *h, const char *duration);

/* What a fault's `after` takes, counted from now: "{ record: JOB.COMPLETED, nth: 20 }". It must
 * occur within 10 virtual minutes. */
void wg_harness_run_until(struct wg_harness *h, const char *condition);

/* An entry of `faults` without its time: "{ fault: broker.kill, target: random, for: 10s }".
 * Returns when the fault has begun. */
void wg_harness_inject(struct wg_harness *h, const char *fault);

/* An entry of `steps` without its time: "{ do: takeBackup, backup: 1 }". Runs until its first
 * response, and returns the HTTP status: 0 if the broker is down, and 204 for a step that has no
 * response. */
int wg_harness_step(struct wg_harness *h, const char *step);

/* --- Reading ---------------------------------------------------------------------------------- */

/* Reading changes nothing in the run. Partitions count from 1, brokers from 0. After
 * wg_harness_finish, only figures and the last response can be read. */

/* The body of the last step's response; valid until the next step. */
const char *wg_harness_response(const struct wg_harness *h);

/* Virtual nanoseconds since the end of warm-up. */
int64_t wg_harness_time(struct wg_harness *h);

/* -1 if the partition has no leader. */
int wg_harness_leader(struct wg_harness *h, int partition);

/* The position of the last committed record. */
int64_t wg_harness_committed(struct wg_harness *h, int partition);

/* The position that the broker has recorded for the exporter with this ID. It follows the event
 * `exporter.ack` after a short delay, and does not advance in a soft pause. */
int64_t wg_harness_acknowledged(struct wg_harness *h, const char *exporter, int partition);

/* The positions of the records in the exporter's simulated sink, in ascending order. Returns their
 * number. `*ret_positions` is valid until the next call; `ret_positions` may be NULL. */
size_t wg_harness_stored(struct wg_harness *h, const char *exporter, int partition,
                         const int64_t **ret_positions);

/* The last document that your exporter wrote for one of those records; valid until the next call.
 * Waggle keeps only the documents of the latest few MiB of records. */
const char *wg_harness_document(struct wg_harness *h, const char *exporter, int partition,
                                int64_t position);

/* A figure of `waggle list --figures`, in nanoseconds, bytes, parts per million or as a count.
 * `exporter` is NULL for a figure of the cluster. Until the run is finished, there are only
 * `committed`, `exported`, `deliveredAgain` and `storedTwice`. An unknown value is an error. */
int64_t wg_harness_figure(struct wg_harness *h, const char *name, const char *exporter);

/* --- Shorthands ------------------------------------------------------------------------------- */

#ifndef WG_HARNESS_PROGRAM /* CMake's waggle::harness defines it */
#define WG_HARNESS_PROGRAM "waggle"
#endif

#if defined(cmocka_unit_test)
static inline void wg_harness_fail_test(void) {
    fail();
}
#define WG_HARNESS_ON_ERROR wg_harness_fail_test
#define assert_waggle_passes(h) assert_true(wg_harness_finish(h))
#else
#define WG_HARNESS_ON_ERROR NULL
#endif

static inline struct wg_harness *wg_harness_start(const char *scenario, uint64_t seed) {
    return wg_harness_open(scenario, seed, WG_HARNESS_PROGRAM, WG_HARNESS_ON_ERROR);
}

#ifdef __cplusplus
}
#endif

#endif
