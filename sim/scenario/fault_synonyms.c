/* A fault's name is SUBJECT.ACTION. A text describes the fault if it consists of a word for the
 * action and, before or after it, optionally a word for the subject. */
#include "sim/scenario/fault_synonyms.h"

#include "sim/base/text.h"
#include "sim/run/faults/fault.h"

#include <ctype.h>
#include <strings.h>

enum { LETTERS_MAX = 64 };

/* The synonyms are separated by spaces. */
static const struct synonyms {
    const char *word, *others;
} subjects[] = {
    {"broker", "node pod leader follower process server zeebe jvm machine host"},
    {"cluster", "leader leadership datacenter all"},
    {"network", "net link connection packet message broker node leader"},
    {"disk", "volume storage filesystem fs pvc io"},
    {"clock", "time"},
    {"sink", "database db postgres elasticsearch opensearch es search service exporter"},
    {"service", "sink http elasticsearch opensearch es search"},
    {"db", "database sql postgres"},
    {"store", "backup backupstore s3 bucket"},
    {"exporter", "export exporting"},
    {"exporting", "export exporter"},
    {"tcp", "connection socket"},
    {NULL, NULL},
}, actions[] = {
    {"kill", "crash restart reboot die down fail failure failover outage oom sigkill loss"},
    {"stop", "shutdown terminate sigterm drain evict"},
    {"powerLoss", "poweroff powercut poweroutage powerfailure blackout"},
    {"pause", "freeze hang suspend stall gc gcpause sigstop stop"},
    {"wipe", "dataloss erase"},
    {"rebalance", "election change transfer"},
    {"partition", "split splitbrain isolate isolation disconnect cut down outage fail failure"},
    {"loss", "drop lossy"},
    {"latency", "delay lag slow jitter"},
    {"slow", "latency delay lag throttle slowdown"},
    {"full", "fill nospace outofspace enospc"},
    {"writeError", "error fail failure"},
    {"bitRot", "corrupt corruption damage"},
    {"damage", "corrupt corruption"},
    {"jump", "skew shift change"},
    {"error", "fail failure exception throw crash"},
    {"down", "outage unavailable offline unreachable fail failure crash kill stop"},
    {"away", "down outage unavailable offline unreachable fail failure"},
    {"refused", "down outage unavailable offline unreachable refuse crash kill"},
    {"refuse", "refused down"},
    {"shutdown", "down restart outage unavailable offline crash kill stop"},
    {"readOnly", "failover"},
    {"blackHole", "timeout hang"},
    {"stall", "timeout hang"},
    {"busy", "overload overloaded throttle ratelimit backpressure"},
    {"denied", "unauthorized forbidden"},
    {NULL, NULL},
};

enum match { NO_MATCH, SYNONYM, SAME };

static bool equals_ignoring_case(text_view a, text_view b) {
    return a.len == b.len && strncasecmp(a.ptr, b.ptr, a.len) == 0;
}

static enum match match_of(const struct synonyms *table, text_view word, text_view given) {
    if (equals_ignoring_case(word, given)) {
        return SAME;
    }
    while (table->word != NULL && !text_is(word, table->word)) {
        table++;
    }
    for (text_view rest = text_of(table->word != NULL ? table->others : ""); rest.len > 0;) {
        if (equals_ignoring_case(text_cut(&rest, ' '), given)) {
            return SYNONYM;
        }
    }
    return NO_MATCH;
}

/* 0 if the words do not describe the fault. The right subject counts more than the right action. */
static uint32_t score_of(const char *fault, text_view subject, text_view action) {
    text_view own_action = text_of(fault);
    text_view own_subject = text_cut(&own_action, '.');
    uint32_t by_subject = subject.len == 0 ? SYNONYM : match_of(subjects, own_subject, subject);
    uint32_t by_action = match_of(actions, own_action, action);
    return by_subject == NO_MATCH || by_action == NO_MATCH ? 0 : 2 * by_subject + by_action;
}

const char *sim_fault_by_synonym(const char *text) {
    char letters[LETTERS_MAX];
    size_t len = 0;
    for (; *text != '\0' && len < sizeof letters; text++) {
        if (isalnum((unsigned char)*text)) {
            letters[len++] = *text;
        }
    }
    const char *best = NULL;
    uint32_t best_score = 0;
    for (uint32_t i = 0; i < sim_fault_count(); i++) {
        const char *name = sim_fault_row(i)->name;
        for (size_t split = 0; split < len; split++) {
            text_view first = {letters, split}, second = {letters + split, len - split};
            uint32_t score = score_of(name, first, second);
            score = score > 0 ? score : score_of(name, second, first);
            best = score > best_score ? name : best;
            best_score = score > best_score ? score : best_score;
        }
    }
    return best;
}
