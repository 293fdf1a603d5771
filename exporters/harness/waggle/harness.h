/* Drives a simulated cluster from a test in C or C++ (docs/guides/drive-a-cluster.md).
 *
 * The simulator is the program `waggle`, in a child process. Virtual time passes only inside the
 * functions under "Driving". The run is saved as an ordinary scenario.
 *
 * A wrong argument, a condition that does not occur and a crash are errors: the library ends the
 * run, reports the cause, and does not return. If <cmocka.h> is included before this header, that
 * fails the current test. Otherwise the program exits with code 1; see WG_HARNESS_FAIL.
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

/* Most tests start with one of these macros, which run the warm-up of that scenario file:
 *
 *   wg_harness_start(scenario, seed)
 *   wg_harness_start_with(scenario, seed, "--set cluster.partitions=3", "--allow idle_fault")
 *
 * Each further argument is one option of `waggle live-api`. Only a seed's low 53 bits count. */

/* Lets the scenario run to its end, heals all faults and runs every checker. Returns whether the
 * run passed, and prints its notices or, if it failed, its report. A run that checked nothing does
 * not pass. A program that exits without finishing each of its runs gets the exit code 1. */
bool wg_harness_finish(struct wg_harness *h) __attribute__((warn_unused_result));

/* The same, but a run that passed can still be read until wg_harness_finish is called. In a
 * waggle_unit_test, both keep it readable until the test ends or starts another run. */
bool wg_harness_check(struct wg_harness *h) __attribute__((warn_unused_result));

/* As wg_harness_finish, but a run that does not pass is an error. */
void wg_harness_assert_passes(struct wg_harness *h);

/* The command that repeats the run without the test. */
const char *wg_harness_replay_command(const struct wg_harness *h);

/* --- Driving ---------------------------------------------------------------------------------- */

/* "30s" */
void wg_harness_run_for(struct wg_harness *h, const char *duration);

/* What a fault's `after` takes, counted from now: "{ record: JOB.COMPLETED, nth: 20 }". It must
 * occur within 10 virtual minutes, or as the further key `within` says. */
void wg_harness_run_until(struct wg_harness *h, const char *condition);

/* An entry of `faults` without its time: "{ fault: broker.kill, target: random, for: 10s }".
 * Returns when the fault has begun. A call of wg_harness_inject is a macro for the second function,
 * which returns the fault's number. The scenario's own faults come first, from 1. */
void wg_harness_inject(struct wg_harness *h, const char *fault);
int wg_harness_begin_fault(struct wg_harness *h, const char *fault);

/* Ends the fault with that number, if it is active. A fault that slows something lasts until the
 * work that it has already slowed is done. Returns when the fault has ended. */
void wg_harness_heal(struct wg_harness *h, int fault);

/* An entry of `steps` without its time: "{ do: takeBackup, backup: 1 }". Runs until its first
 * response, and returns the HTTP status: 0 if the broker is down, and 204 for a step that has no
 * response. */
int wg_harness_step(struct wg_harness *h, const char *step);

/* --- Reading ---------------------------------------------------------------------------------- */

/* Reading changes nothing in the run. Partitions count from 1, brokers from 0. Figures, metrics and
 * the last response can always be read, and everything else until the run has ended; see
 * wg_harness_check. A text is valid until the next call of the function that returned it. */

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

/* The last document that the exporter wrote for one of those records. Waggle keeps the latest
 * 64 MiB of documents. */
const char *wg_harness_document(struct wg_harness *h, const char *exporter, int partition,
                                int64_t position);

/* All of that sink: a line of JSON for each record, with `partitionId`, `position` and `document`.
 * A search engine's other documents have `index`, `id` and `document`. */
const char *wg_harness_contents(struct wg_harness *h, const char *exporter);

/* The exporter's `sink.database`. For SQLite, it is the path of a copy of the file as it is now.
 * For a server, it is a URL that no fault hits; only read there, and disconnect before the run
 * goes on. */
const char *wg_harness_database(struct wg_harness *h, const char *exporter);

/* The path of a copy of ${run.folder} as it is now, which also has the files that exporters wrote
 * through their host. Copies are removed when the run ends. */
const char *wg_harness_folder(struct wg_harness *h);

/* A figure of `waggle list --figures`, in nanoseconds, bytes, parts per million or as a count, or
 * one of a simulated service. `id` names the exporter or service, and is NULL for the cluster.
 * Until the run is finished, there are only `committed`, `exported`, `deliveredAgain`,
 * `storedTwice` and the counts of services. An unknown value is an error. */
int64_t wg_harness_figure(struct wg_harness *h, const char *name, const char *id);

/* A counter that the exporter keeps with its host's `metric`. It is an error if it has none. */
int64_t wg_harness_metric(struct wg_harness *h, const char *name, const char *exporter);

/* --- What the macros call --------------------------------------------------------------------- */

/* Gets an error with its place in the test. It may leave by longjmp or an exception. */
typedef void wg_harness_failure(const char *message, const char *file, int line);
typedef void wg_harness_cmocka_test(void **state);

/* `program` is the path or name of `waggle`; the variable WAGGLE overrides it. If `on_failure` is
 * NULL or returns, the program exits. The options end with NULL. */
struct wg_harness *wg_harness_open_at(const char *file, int line, wg_harness_failure *on_failure,
                                      const char *program, const char *scenario, uint64_t seed,
                                      ...) __attribute__((sentinel));
/* Notes the place of the next call, and returns `h`. */
struct wg_harness *wg_harness_at(struct wg_harness *h, const char *file, int line);
wg_harness_cmocka_test *wg_harness_add_test(const char *file, int line,
                                            wg_harness_failure *on_failure, const char *name,
                                            void (*function)(uint64_t seed), uint64_t seed_count);
int wg_harness_end_test(void **state);

/* --- Macros ----------------------------------------------------------------------------------- */

#ifndef WG_HARNESS_PROGRAM /* CMake's waggle::harness defines it */
#define WG_HARNESS_PROGRAM "waggle"
#endif

#if defined(cmocka_unit_test)
static inline void wg_harness_fail_test_at(const char *message, const char *file, int line) {
    _assert_true(0, message, file, line);
}
#ifndef WG_HARNESS_FAIL
#define WG_HARNESS_FAIL wg_harness_fail_test_at
#endif

/* An entry of a list of cmocka tests, which must be a local variable that is not static. It calls
 * `void function(uint64_t seed)` for the seeds from 1 to `count`, or as WAGGLE_SEED or WAGGLE_SEEDS
 * say. Its runs must be finished, and are removed if the test passes. */
#define waggle_unit_test_seeds(function, count)                                                    \
    {#function,                                                                                    \
     wg_harness_add_test(__FILE__, __LINE__, WG_HARNESS_FAIL, #function, function, count), NULL,   \
     wg_harness_end_test, NULL}
#define waggle_unit_test(function) waggle_unit_test_seeds(function, 1)
#endif

#ifndef WG_HARNESS_FAIL /* define it as a wg_harness_failure to use another test framework */
#define WG_HARNESS_FAIL NULL
#endif

static inline struct wg_harness *wg_harness_start(const char *scenario, uint64_t seed) {
    return wg_harness_open_at(__FILE__, __LINE__, WG_HARNESS_FAIL, WG_HARNESS_PROGRAM, scenario,
                              seed, NULL);
}

#ifndef WG_HARNESS_NO_MACROS
#define wg_harness_start_with(...)                                                                 \
    wg_harness_open_at(__FILE__, __LINE__, WG_HARNESS_FAIL, WG_HARNESS_PROGRAM, __VA_ARGS__, NULL)
#define wg_harness_start(...) wg_harness_start_with(__VA_ARGS__)

/* With these, an error names the line of the test. */
#define WG_HARNESS_HERE(h) wg_harness_at(h, __FILE__, __LINE__)
#define assert_waggle_passes(h) wg_harness_assert_passes(WG_HARNESS_HERE(h))
#define wg_harness_finish(h) wg_harness_finish(WG_HARNESS_HERE(h))
#define wg_harness_check(h) wg_harness_check(WG_HARNESS_HERE(h))
#define wg_harness_run_for(h, ...) wg_harness_run_for(WG_HARNESS_HERE(h), __VA_ARGS__)
#define wg_harness_run_until(h, ...) wg_harness_run_until(WG_HARNESS_HERE(h), __VA_ARGS__)
#define wg_harness_inject(h, ...) wg_harness_begin_fault(WG_HARNESS_HERE(h), __VA_ARGS__)
#define wg_harness_heal(h, ...) wg_harness_heal(WG_HARNESS_HERE(h), __VA_ARGS__)
#define wg_harness_step(h, ...) wg_harness_step(WG_HARNESS_HERE(h), __VA_ARGS__)
#define wg_harness_time(h) wg_harness_time(WG_HARNESS_HERE(h))
#define wg_harness_leader(h, ...) wg_harness_leader(WG_HARNESS_HERE(h), __VA_ARGS__)
#define wg_harness_committed(h, ...) wg_harness_committed(WG_HARNESS_HERE(h), __VA_ARGS__)
#define wg_harness_acknowledged(h, ...) wg_harness_acknowledged(WG_HARNESS_HERE(h), __VA_ARGS__)
#define wg_harness_stored(h, ...) wg_harness_stored(WG_HARNESS_HERE(h), __VA_ARGS__)
#define wg_harness_document(h, ...) wg_harness_document(WG_HARNESS_HERE(h), __VA_ARGS__)
#define wg_harness_contents(h, ...) wg_harness_contents(WG_HARNESS_HERE(h), __VA_ARGS__)
#define wg_harness_database(h, ...) wg_harness_database(WG_HARNESS_HERE(h), __VA_ARGS__)
#define wg_harness_folder(h) wg_harness_folder(WG_HARNESS_HERE(h))
#define wg_harness_figure(h, ...) wg_harness_figure(WG_HARNESS_HERE(h), __VA_ARGS__)
#define wg_harness_metric(h, ...) wg_harness_metric(WG_HARNESS_HERE(h), __VA_ARGS__)
#endif

#ifdef __cplusplus
}
#endif

#endif
