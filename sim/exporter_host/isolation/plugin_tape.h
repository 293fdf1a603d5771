/* What exporters in processes of their own answered in a run, in order. A run that takes its
 * answers from there repeats another one without calling anybody: what exporters did outside is not
 * done twice. */
#ifndef SIM_WORLD_PLUGIN_TAPE_H
#define SIM_WORLD_PLUGIN_TAPE_H

#include "sim/os/secrets/secrets.h"

#include <stddef.h>
#include <stdint.h>

struct sim_plugin_tape;

/* `seed`: of the run, 0 = unknown. NULL, and a sentence in `message`, when the file cannot be used.
 */
struct sim_plugin_tape *sim_plugin_tape_new(const char *path, bool replay, uint64_t seed,
                                            char *message, size_t size);
/* The last release that can have written the file (sim/base/release.h); 0 if it is no
 * recording. */
uint32_t sim_plugin_tape_release(const char *path);
void sim_plugin_tape_free(struct sim_plugin_tape *tape);
/* They are masked in the file, and restored in a replay as far as they are known there. */
void sim_plugin_tape_set_secrets(struct sim_plugin_tape *tape, const struct sim_secrets *secrets);
/* Only for what a replay must not set up, such as a process or a port; see observe.h. */
bool sim_plugin_tape_replays(const struct sim_plugin_tape *tape);
/* Whether the recorded run had no trial start. Its programs may have served other runs before, so
 * their calls are not numbered from 1. Accepts NULL. */
bool sim_plugin_tape_is_abridged(const struct sim_plugin_tape *tape);
/* The `present_ms` of the recorded run's cluster. */
int64_t sim_plugin_tape_date(const struct sim_plugin_tape *tape);
/* While it is paused, nothing is recorded. Accepts NULL. */
void sim_plugin_tape_pause(struct sim_plugin_tape *tape, bool is_paused);

#define SIM_TAPE_STRAY "the recorded responses belong to a different run"

/* What an entry is about: the same call must ask for it. */
enum sim_tape_kind {
    SIM_TAPE_ANSWER,
    SIM_TAPE_DEATH,
    SIM_TAPE_CONTENTS,
    SIM_TAPE_RESPONSE,          /* of a real sink */
    SIM_TAPE_REQUEST,           /* that came in at a loopback port */
    SIM_TAPE_OPERATION,         /* on external storage */
    SIM_TAPE_HIT,               /* the question whether a fault hits that operation */
    SIM_TAPE_FILES,             /* struct sim_files_report */
    SIM_TAPE_PROXY,             /* what else a TCP proxy tells the run */
    SIM_TAPE_NO_TIMEOUT,        /* a client at a loopback port never gave up */
    SIM_TAPE_FINDINGS,          /* of the storage checks, at the end of the run */
    SIM_TAPE_LEAK,              /* a thread or descriptor that outlives close */
    SIM_TAPE_HOLD,              /* a call was held at an acknowledgement */
    SIM_TAPE_ABANDONED_REQUEST, /* SIM_TAPE_REQUEST of a client that had already hung up */
    SIM_TAPE_CLOSE_OVERDUE,     /* close has exceeded its limit in real time */
    SIM_TAPE_CLOCK,             /* a program's clocks follow its side channel */
    SIM_TAPE_MEMORY,            /* a sample of a program's memory */
    SIM_TAPE_STACK,             /* of a thread that has waited too long */
    SIM_TAPE_ABRIDGED,          /* only before the calls; see sim_plugin_tape_is_abridged */
    SIM_TAPE_DATE,              /* only as the first entry; see sim_plugin_tape_date */
    SIM_TAPE_FLUSH_WAIT,        /* the run waits for a rare flush */
    SIM_TAPE_OUTAGE,            /* struct sim_outage_note */
    SIM_TAPE_OUTAGE_TIMED,      /* an outage has lasted as long by the clocks of libraries */
    SIM_TAPE_EVIDENCE,          /* of a failed run, as JSON */
    SIM_TAPE_LEAK_OUTCOME,      /* of all isolated shared objects, as one byte */
    SIM_TAPE_INDICES,           /* which indices of a search engine hold no records */
    SIM_TAPE_LIBRARY_TIMERS,    /* the run waits for them */
    SIM_TAPE_LIBRARY_FLUSH,     /* an acknowledgement has waited for one of them */
    SIM_TAPE_BACK_OFF,          /* the least delay of the timers that a call has scheduled */
    SIM_TAPE_CLOCK_BEHIND,      /* why a clock could not follow virtual time */
    SIM_TAPE_ERROR_LEAK,        /* threads or descriptors grow with the errors of a sink */
    SIM_TAPE_PURGE_WITHHELD,    /* because the exporter may use a second server */
    SIM_TAPE_CLOCK_EXCUSE,      /* why its clock may be the cause if the exporter stalls */
    SIM_TAPE_NO_LIBRARY_TIMERS, /* a wait got no further round of SIM_TAPE_LIBRARY_TIMERS */
    SIM_TAPE_RETRY_PACE,        /* the figures of its attempts, and a finding about them */
    SIM_TAPE_REFUSED_CONNECTION, /* at a loopback port for HTTP */
    SIM_TAPE_RETRY_PAUSE         /* a thread's own back-off has followed its failures */
};

/* Does nothing in a replay, or without a tape. */
void sim_plugin_tape_put(struct sim_plugin_tape *tape, enum sim_tape_kind kind, const void *bytes,
                         size_t len);
/* All that was put so far is in the file, whatever comes now. */
void sim_plugin_tape_flush(struct sim_plugin_tape *tape);
bool sim_plugin_tape_next_is(struct sim_plugin_tape *tape, enum sim_tape_kind kind);
/* The next entry, valid until the next call; false: there is none, or the file is damaged. */
bool sim_plugin_tape_take(struct sim_plugin_tape *tape, enum sim_tape_kind *ret_kind,
                          const uint8_t **ret_bytes, size_t *ret_len);
/* Whether the last entry of that file is a SIM_TAPE_DEATH. */
bool sim_plugin_tape_ends_in_death(const char *path);

#endif
