/* What all protocols share for keeping a client in the database of its route (wire.h). */
#include "sim/sinks/wire/wire.h"
#include "waggle/base/hash.h"

#include <stdio.h>

enum { SHOWN = 40 }; /* of a word of the client */

void sim_wire_refuse(struct sim_wire_session *session, const char *reason) {
    struct sim_wire_route *route = session->route;
    if (route->refusal == NULL) {
        snprintf(route->refusal_text, sizeof route->refusal_text, "%s", reason);
        route->refusal = route->refusal_text;
    }
    session->is_closing = true;
}

static void refuse_and_free(struct sim_wire_session *session, struct text *reason) {
    sim_wire_refuse(session, text_terminate(reason));
    text_free(reason);
}

static void put_word(struct text *out, text_view word) {
    for (size_t i = 0; i < word.len && i < SHOWN; i++) {
        text_format(out, "%c", word.ptr[i] >= ' ' && word.ptr[i] <= '~' ? word.ptr[i] : '?');
    }
}

void sim_wire_refuse_command(struct sim_wire_session *session, text_view first, text_view second) {
    struct text reason = {0};
    text_add(&reason, "it sends `");
    put_word(&reason, first);
    text_add(&reason, second.len > 0 ? " " : "");
    put_word(&reason, second);
    text_add(&reason, "`, which may reach other databases or change the server");
    refuse_and_free(session, &reason);
}

bool sim_wire_names_database(struct sim_wire_session *session, text_view name) {
    struct sim_wire_route *route = session->route;
    if (route->original != NULL && text_is(name, route->database)) {
        name = text_of(route->original);
    }
    uint64_t hash = wg_hash_bytes(name.len > 0 ? name.ptr : "", name.len, 0) | 1;
    if (route->named == 0 || route->named == hash) {
        route->named = hash;
        return true;
    }
    struct text reason = {0};
    text_add(&reason, "it uses a second database, `");
    put_word(&reason, name);
    text_add(&reason, "`, but a run has only one");
    refuse_and_free(session, &reason);
    return false;
}

void sim_wire_note_error(struct sim_wire_session *session, text_view error) {
    struct sim_wire_route *route = session->route;
    if (route != NULL) {
        route->errors++;
        snprintf(route->last_error, sizeof route->last_error, "%.*s", TEXT_ARG(error));
    }
}

void sim_wire_check_missing(struct sim_wire_session *session, text_view error) {
    const struct sim_wire_route *route = session->route;
    if (route == NULL || route->omissions == NULL) {
        return;
    }
    const struct sim_omission *omission = sim_omissions_find(route->omissions, error);
    if (omission != NULL) {
        struct text reason = {0};
        text_format(&reason, "it needs what the copy lacks: %s", omission->description);
        refuse_and_free(session, &reason);
    }
}
