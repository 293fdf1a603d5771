/* Waggle's side of the clock hook in one process (exporters/clock-hook/shared.h). The library is
 * embedded, and the process loads it from a file without a name, so nothing must be installed. */
#ifndef SIM_EXPORTER_HOST_PROGRAM_CLOCK_H
#define SIM_EXPORTER_HOST_PROGRAM_CLOCK_H

#include "exporters/clock-hook/shared.h"
#include "exporters/loader/launch.h"
#include "waggle/ids.h"

#include <sys/types.h>

enum sim_obstacle : uint32_t; /* behind.h, which needs this file */

enum sim_clock_kind {
    SIM_CLOCK_OF_PROGRAM,
    SIM_CLOCK_OF_ISOLATED, /* the process of isolated shared objects */
    SIM_CLOCK_OF_WAGGLE    /* this process, for the shared objects in it */
};

/* What a JVM's wall clock shows (jvm_date.h). */
enum sim_date_source : uint8_t { SIM_DATE_UNDECIDED, SIM_DATE_OF_MACHINE, SIM_DATE_OF_BROKER };

/* How a clock follows virtual time in one run (follow.h). */
struct sim_follower {
    bool has_begun, was_hindered;
    bool is_passive;          /* its only thread was last seen waiting for nothing but a call */
    wg_time at;               /* the virtual time of its latest call */
    int64_t offset;           /* the clock's offset then */
    int64_t real_at;          /* when its threads were last seen asleep */
    int64_t due;              /* their first deadline then, or 0 */
    wg_time lead;             /* of real over virtual time, since those waits began */
    uint64_t outcomes;        /* failures and acknowledgements until then */
    wg_time unchecked;        /* virtual time since its latest catch-up */
    wg_time lag;              /* that it has yet to follow */
    wg_time skipped;          /* in order to follow */
    wg_time in_vain;          /* followed since the latest acknowledgement or fault */
    uint32_t polls;           /* timer calls after a response, since then or a new record */
    wg_time polled_at;        /* the virtual time of the latest that was counted */
    uint32_t overruns;        /* waits in a row after which a thread was still at work */
    enum sim_obstacle excuse; /* if it fell behind while it seemed stuck */
    uint64_t events, progress, responses, offers; /* the run's counts at its latest catch-up */
    uint64_t failures;                            /* at its latest acknowledgement */
    uint32_t setbacks;  /* catch-ups that found new failures, since its latest acknowledgement */
    wg_time overslept;  /* by threads that woke late while a record waited, since then */
    uint64_t latest_response;                     /* by the same count */
    wg_time skipped_by_then;
    enum sim_date_source date_source;
    int64_t broker_ms; /* at its latest call, with SIM_DATE_OF_BROKER; 0 before the first */
};

constexpr uint32_t SIM_MOST_SERVICES = 16;

struct sim_program_clock {
    enum sim_clock_kind kind;
    struct wg_clock_shared *shared; /* NULL = the program has no hook */
    int library_file, shared_file, stack_file;
    bool is_java, was_seen_attached;
    bool is_called;                         /* a shared object has the turn; set by the user */
    pid_t pid;                              /* set by the user */
    pid_t services[SIM_MOST_SERVICES];      /* see sim_sleepers_find_services */
    uint32_t service_count;
    struct sim_follower follower;
    struct sim_program_clock *next, **link; /* in the list of a run; `link` is NULL outside */
};

/* Adds the hook to `launch` if its program can load it. `folder`: where it starts, or NULL. */
struct sim_program_clock *sim_program_clock_new(struct wg_launch *launch, const char *folder,
                                                bool is_java);
/* These two accept NULL. */
void sim_program_clock_unlink(struct sim_program_clock *clock);
void sim_program_clock_free(struct sim_program_clock *clock);

/* Whether the process has the hook. A launcher may have replaced itself, and lost it. */
bool sim_program_clock_is_attached(struct sim_program_clock *clock);
/* Whether it has the hook, and is not a JVM, whose exporters' own code has other clocks. */
bool sim_program_clock_is_native(const struct sim_program_clock *clock);
/* Whether the user has turned jumps off for all exporters. */
bool sim_program_clocks_are_off(void);
/* NULL unless that descriptor is a socket that the process has connected. */
const struct wg_clock_socket *sim_program_clock_socket(const struct sim_program_clock *clock,
                                                       int fd);
/* Signals the threads whose timeouts in the kernel are older than the last move (move.h): all, or
 * those whose waits it has ended. A thread that has yet to take a signal gets no second one. */
enum sim_wake : uint8_t { SIM_WAKE_DUE, SIM_WAKE_ALL };
void sim_program_clock_wake(const struct sim_program_clock *clock, enum sim_wake which);
/* The listed wait or timer that ends first, or NULL if none has an end. */
const struct wg_clock_wait *sim_program_clock_next_wait(const struct sim_program_clock *clock);
/* Its monotonic clock. */
int64_t sim_program_clock_now(const struct sim_program_clock *clock);

extern const unsigned char sim_clock_library[];
extern const size_t sim_clock_library_size;

#endif
