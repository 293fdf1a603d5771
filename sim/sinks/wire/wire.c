/* The table of protocols, and what they share: splitting both streams into messages (wire.h). */
#include "sim/sinks/wire/wire.h"

#include <stdlib.h>

/* Kafka is first, because one of its requests can pass for the start of PostgreSQL. */
const struct sim_wire_protocol *const sim_wire_protocols[] = {
    &sim_wire_kafka, &sim_wire_postgresql, &sim_wire_redis, &sim_wire_mysql, &sim_wire_mongodb};
const uint32_t sim_wire_protocol_count = sizeof sim_wire_protocols / sizeof sim_wire_protocols[0];

static const struct sim_wire_protocol *protocol_of(const struct sim_wire_session *session) {
    return sim_wire_protocols[session->protocol];
}

static text_view rest_of(const struct text *text, size_t from) {
    return from == text->len ? TEXT_NONE : (text_view){text->ptr + from, text->len - from};
}

static void remove_front(struct text *text, size_t len) {
    if (len > 0) {
        text->len -= len;
        memmove(text->ptr, text->ptr + len, text->len);
    }
}

static void recognise(struct sim_wire_session *session, text_view first, bool is_from_server) {
    bool is_tls = first.len >= 2 && first.ptr[0] == 22 && first.ptr[1] == 3;
    session->view = is_tls ? SIM_WIRE_ENCRYPTED : SIM_WIRE_UNKNOWN;
    for (uint32_t i = 0; i < sim_wire_protocol_count; i++) {
        if (sim_wire_protocols[i]->server_speaks_first == is_from_server &&
            sim_wire_protocols[i]->recognises(first)) {
            session->view = SIM_WIRE_FOLLOWED;
            session->protocol = i;
            session->state = sim_must_zeros(sim_wire_protocols[i]->state_size);
            return;
        }
    }
}

/* --- from the client -------------------------------------------------------------------------- */

/* Empty if there is no complete one. */
static text_view next_request(struct sim_wire_session *session) {
    text_view rest = rest_of(&session->from_client, session->consumed);
    if (rest.len == 0 || session->view != SIM_WIRE_FOLLOWED || session->is_closing) {
        return TEXT_NONE;
    }
    rest.len = protocol_of(session)->request_length(session, rest);
    if (rest.len == SIM_WIRE_MALFORMED) {
        session->view = SIM_WIRE_UNKNOWN;
        return TEXT_NONE;
    }
    return rest;
}

static void end_request(struct sim_wire_session *session, text_view message) {
    session->consumed += message.len;
    session->cursor = 0;
    session->is_reported = false;
    session->unanswered++;
}

static void pass_rest_of_client(struct sim_wire_session *session) {
    if (!session->is_closing && session->route == NULL) {
        text_put(&session->to_server, rest_of(&session->from_client, session->consumed));
    }
    session->from_client.len = session->consumed = 0;
}

static void advance(struct sim_wire_session *session) {
    struct sim_wire_operation *operation = &session->operation;
    for (text_view message; (message = next_request(session)).len > 0;) {
        if (protocol_of(session)->next_operation(session, message, operation)) {
            operation->faults &= protocol_of(session)->faults[operation->request];
            operation->is_doomed |= session->is_read_only &&
                                    (operation->faults & SIM_WIRE_BIT(SIM_WIRE_READ_ONLY)) != 0;
            session->has_operation = true;
            sim_wire_report_operation(session);
            return;
        }
        protocol_of(session)->forward(session, message);
        end_request(session, message);
    }
    if (session->view != SIM_WIRE_FOLLOWED || session->is_closing) {
        pass_rest_of_client(session);
        session->is_closing |= session->route != NULL && session->view != SIM_WIRE_UNDECIDED;
    }
    remove_front(&session->from_client, session->consumed);
    session->consumed = 0;
}

void sim_wire_from_client(struct sim_wire_session *session, text_view bytes) {
    if (session->view == SIM_WIRE_UNDECIDED && bytes.len > 0) {
        recognise(session, bytes, false);
    }
    if (session->listener != NULL && bytes.len > 0) {
        session->listener->payload(session->listener->ctx, bytes);
    }
    text_put(&session->from_client, bytes);
    if (!session->has_operation) {
        advance(session);
    }
}

void sim_wire_decide(struct sim_wire_session *session, enum sim_wire_fault fault) {
    if ((session->operation.faults & SIM_WIRE_BIT(fault)) == 0) {
        fault = session->operation.is_doomed ? SIM_WIRE_READ_ONLY : SIM_WIRE_NO_FAULT;
    }
    text_view message = fault == SIM_WIRE_NO_FAULT ? TEXT_NONE : next_request(session);
    if (message.len > 0) {
        session->is_read_only = session->is_read_only || fault == SIM_WIRE_READ_ONLY;
        protocol_of(session)->reject(session, message, fault);
        end_request(session, message);
    }
    session->has_operation = false;
    advance(session);
}

bool sim_wire_is_background(const struct sim_wire_session *session, text_view bytes) {
    for (uint32_t i = 0; i < sim_wire_protocol_count && bytes.len > 0; i++) {
        const struct sim_wire_protocol *protocol = sim_wire_protocols[i];
        bool is_spoken = session->view == SIM_WIRE_UNDECIDED
                             ? protocol->recognises(bytes)
                             : session->view == SIM_WIRE_FOLLOWED && session->protocol == i;
        if (is_spoken && protocol->is_background != NULL) {
            return session->from_client.len == 0 && protocol->is_background(bytes);
        }
    }
    return false;
}

void sim_wire_abandon(struct sim_wire_session *session) {
    if (session->view == SIM_WIRE_FOLLOWED && protocol_of(session)->abandon != NULL) {
        protocol_of(session)->abandon(session);
    }
}

void sim_wire_end_client(struct sim_wire_session *session) { pass_rest_of_client(session); }

/* --- from the server -------------------------------------------------------------------------- */

static void pass_rest_of_server(struct sim_wire_session *session) {
    text_put(&session->to_client, text_all(&session->from_server));
    session->from_server.len = 0;
}

void sim_wire_from_server(struct sim_wire_session *session, text_view bytes) {
    struct text *received = &session->from_server;
    size_t used = 0;
    if (session->view == SIM_WIRE_UNDECIDED && bytes.len > 0) {
        recognise(session, bytes, true);
    }
    text_put(received, bytes);
    while (session->view == SIM_WIRE_FOLLOWED && used < received->len) {
        text_view message = rest_of(received, used);
        message.len = protocol_of(session)->response_length(session, message);
        if (message.len == SIM_WIRE_INCOMPLETE) {
            break;
        }
        if (message.len == SIM_WIRE_MALFORMED) {
            session->view = SIM_WIRE_UNKNOWN;
        } else {
            size_t before = session->to_client.len;
            protocol_of(session)->respond(session, message);
            session->unanswered -= session->unanswered > 0 && session->to_client.len > before;
            used += message.len;
        }
    }
    remove_front(received, used);
    session->has_responded |= used > 0 && !sim_wire_owes_response(session);
    if (session->view != SIM_WIRE_FOLLOWED) {
        pass_rest_of_server(session);
        sim_wire_from_client(session, TEXT_NONE);
    }
}

bool sim_wire_owes_response(const struct sim_wire_session *session) {
    if (session->view != SIM_WIRE_FOLLOWED) {
        return false;
    }
    const struct sim_wire_protocol *protocol = protocol_of(session);
    return session->is_closing || session->from_server.len > 0 ||
           (protocol->owes_response != NULL ? protocol->owes_response(session)
                                            : session->unanswered > 0);
}

bool sim_wire_has_ended_turn(const struct sim_wire_session *session) {
    return session->view == SIM_WIRE_FOLLOWED && protocol_of(session)->clients_take_turns &&
           !sim_wire_owes_response(session);
}

void sim_wire_end_server(struct sim_wire_session *session) {
    pass_rest_of_server(session);
    text_put(&session->to_client, text_all(&session->farewell));
    session->farewell.len = 0;
}

void sim_wire_note_advertised(struct sim_wire_session *session, text_view address) {
    if (session->advertised == NULL) {
        return;
    }
    for (text_view rest = text_all(session->advertised); rest.len > 0;) {
        if (text_equal(text_cut(&rest, '\n'), address)) {
            return;
        }
    }
    text_format(session->advertised, "%.*s\n", TEXT_ARG(address));
}

void sim_wire_free(struct sim_wire_session *session) {
    text_free(&session->to_server);
    text_free(&session->to_client);
    text_free(&session->notes);
    text_free(&session->scratch);
    text_free(&session->farewell);
    text_free(&session->from_client);
    text_free(&session->from_server);
    free(session->state);
}
