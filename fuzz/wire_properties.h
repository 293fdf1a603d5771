/* What must hold for every protocol of sim/sinks/wire, whatever bytes both sides send. */
#ifndef FUZZ_WIRE_PROPERTIES_H
#define FUZZ_WIRE_PROPERTIES_H

#include "fuzz/fuzz.h"
#include "sim/sinks/wire/wire.h"

static inline void fuzz_wire_decide_all(struct sim_wire_session *session,
                                        enum sim_wire_fault fault) {
    while (session->has_operation) {
        const struct sim_wire_operation *operation = &session->operation;
        uint32_t possible = sim_wire_protocols[session->protocol]->faults[operation->request];
        FUZZ_CHECK((operation->faults & ~possible) == 0 && strlen(operation->name) > 0);
        sim_wire_decide(session, fault);
    }
}

static inline bool fuzz_wire_client_starts_with(text_view first) {
    struct sim_wire_session session = {0};
    sim_wire_from_client(&session, first);
    bool is_recognised = session.state != NULL;
    FUZZ_CHECK(is_recognised || session.to_server.len == first.len);
    sim_wire_free(&session);
    return is_recognised;
}

/* The input is a list of chunks: a byte for the sender (its lowest bit) and the fault, a byte for
 * the length, and the data. Without faults, both streams must pass unchanged. With them, nothing is
 * added for the server once the connection is closing. */
static inline void fuzz_wire_run(text_view greeting, struct wg_bytes input, bool has_faults,
                                 struct sim_wire_route *route) {
    struct sim_wire_session session = {
        .declines_tls = has_faults, .proxy_port = has_faults ? 40000 : 0, .repeat_limit = 1};
    session.route = route;
    struct text sent[2] = {{0}};
    bool is_from_server = !fuzz_wire_client_starts_with(greeting);
    text_put(&sent[is_from_server], greeting);
    (is_from_server ? sim_wire_from_server : sim_wire_from_client)(&session, greeting);
    FUZZ_CHECK(session.state != NULL);
    fuzz_wire_decide_all(&session, SIM_WIRE_NO_FAULT);
    while (input.len > 0) {
        uint8_t control = fuzz_byte(&input);
        struct wg_bytes taken = fuzz_take(&input, fuzz_byte(&input));
        text_view chunk = {(const char *)taken.ptr, taken.len};
        uint32_t fault = has_faults ? control / 2u % (SIM_WIRE_NO_FAULT + 1) : SIM_WIRE_NO_FAULT;
        size_t limit = session.is_closing ? session.to_server.len : SIZE_MAX;
        text_put(&sent[control % 2], chunk);
        (control % 2 == 0 ? sim_wire_from_client : sim_wire_from_server)(&session, chunk);
        fuzz_wire_decide_all(&session, (enum sim_wire_fault)fault);
        FUZZ_CHECK(session.to_server.len <= limit);
        FUZZ_CHECK(route == NULL || route->refusal == NULL || session.is_closing);
    }
    sim_wire_end_client(&session);
    sim_wire_end_server(&session);
    FUZZ_CHECK(has_faults || text_equal(text_all(&sent[0]), text_all(&session.to_server)));
    FUZZ_CHECK(has_faults || text_equal(text_all(&sent[1]), text_all(&session.to_client)));
    text_free(&sent[0]);
    text_free(&sent[1]);
    sim_wire_free(&session);
}

/* `greeting`: the connection's first bytes, which select the protocol. */
static inline void fuzz_wire(text_view greeting, const uint8_t *data, size_t size) {
    struct sim_wire_session fresh = {0};
    fuzz_wire_client_starts_with((text_view){(const char *)data, size});
    sim_wire_from_server(&fresh, (text_view){(const char *)data, size});
    FUZZ_CHECK(fresh.state != NULL || fresh.to_client.len == size);
    sim_wire_free(&fresh);
    fuzz_wire_run(greeting, wg_bytes_of(data, size), false, NULL);
    fuzz_wire_run(greeting, wg_bytes_of(data, size), true, NULL);
    fuzz_wire_run(greeting, wg_bytes_of(data, size), true,
                  &(struct sim_wire_route){.database = "7", .original = "0"});
}

#endif
