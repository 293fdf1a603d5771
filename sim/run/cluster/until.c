/* Stops a replay early. It only looks on: up to there the run is the same. */
#include "sim/run/cluster/until.h"

#include "reports/text.h"
#include "sim/judges/invariants.h"
#include "sim/run/cluster/cluster.h"

#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

/* Takes ":N", N > 0, off the front. */
static bool take_number(const char **text, uint64_t *ret_number) {
    size_t digits = **text == ':' ? strspn(*text + 1, "0123456789") : 0;
    if (digits == 0 || digits > 18) {
        return false;
    }
    *ret_number = strtoull(*text + 1, NULL, 10);
    *text += digits + 1;
    return *ret_number > 0;
}

static bool take_word(const char **text, const char *word) {
    size_t len = strlen(word);
    bool found = strncmp(*text, word, len) == 0 && ((*text)[len] == ':' || (*text)[len] == '\0');
    *text += found ? len : 0;
    return found;
}

static bool parse_event(const char *text, struct sim_until *until) {
    until->kind = SIM_UNTIL_EVENT;
    for (until->event = 0; until->event < SIM_TRIGGER_COUNT; until->event++) {
        if (take_word(&text, sim_trigger_row(until->event)->name)) {
            return *text == '\0' || (take_number(&text, &until->nth) && *text == '\0');
        }
    }
    return false;
}

static bool parse_record(const char *text, struct sim_until *until) {
    until->kind = SIM_UNTIL_RECORD;
    bool has_partition = strrchr(text, ':') != text;
    return (!has_partition || take_number(&text, &until->partition)) &&
           take_number(&text, &until->position) && *text == '\0';
}

bool sim_until_parse(const char *text, struct sim_until *ret_until) {
    *ret_until = (struct sim_until){.nth = 1, .partition = 1};
    if (text == NULL) {
        return true;
    }
    if (take_word(&text, "violation")) {
        ret_until->kind = SIM_UNTIL_VIOLATION;
        ret_until->invariant = *text == '\0' ? NULL : text + 1;
        return *text == '\0' || sim_invariant_find(text + 1, NULL);
    }
    if (take_word(&text, "event")) {
        return *text == ':' && parse_event(text + 1, ret_until);
    }
    return take_word(&text, "record") && parse_record(text, ret_until);
}

static void stop(struct sim_cluster *c, const char *what) {
    char at[32];
    wg_format_time(c->now - c->t0, at, sizeof at);
    c->until.kind = SIM_UNTIL_END;
    if (c->run->until_traps) {
        fprintf(stderr, "stopped at %s: %s\n", at, what);
        fflush(NULL);
        raise(SIGTRAP);
    } else {
        snprintf(c->until.reached, sizeof c->until.reached, "at %s: %.200s", at, what);
    }
}

static void look_at_violations(struct sim_cluster *c) {
    struct sim_until *until = &c->until;
    while (until->violations_seen < sim_judges_violation_count(c->judges)) {
        const char *name = sim_judges_violation(c->judges, until->violations_seen++)->invariant;
        if (until->invariant == NULL || strcmp(until->invariant, name) == 0) {
            char what[200];
            snprintf(what, sizeof what, "violation of %s", name);
            stop(c, what);
            return;
        }
    }
}

bool sim_until_is_reached(struct sim_cluster *c) {
    const struct sim_until *until = &c->until;
    if (until->kind == SIM_UNTIL_VIOLATION) {
        look_at_violations(c);
    } else if (until->kind == SIM_UNTIL_EVENT && c->triggers.reached[until->event] >= until->nth) {
        char what[200];
        snprintf(what, sizeof what, "%s, number %" PRIu64, sim_trigger_row(until->event)->name,
                 until->nth);
        stop(c, what);
    }
    return until->reached[0] != '\0';
}

void sim_until_call(struct sim_cluster *c, uint32_t broker, const struct wg_plugin_call *call) {
    if (c->until.kind == SIM_UNTIL_RECORD && call->kind == WG_PLUGIN_EXPORT &&
        call->partition == c->until.partition &&
        (uint64_t)call->record->position == c->until.position) {
        char what[200];
        snprintf(what, sizeof what,
                 "record %" PRIu64 " of partition %u is delivered to exporter %s on broker %u",
                 c->until.position, call->partition, c->exporters[call->exporter].id, broker);
        stop(c, what);
    }
}
