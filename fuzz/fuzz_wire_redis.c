/* Bytes as a conversation with Redis (wire_properties.h). */
#include "fuzz/wire_properties.h"

/* With a route and after a restart of the server, the arguments of commands are read too. */
static void send_after_restart(text_view requests) {
    struct sim_wire_route route = {.database = "7"};
    struct sim_wire_session session = {.route = &route, .shutdowns = 1};
    sim_wire_from_client(&session, text_of("*1\r\n$4\r\nPING\r\n"));
    fuzz_wire_decide_all(&session, SIM_WIRE_NO_FAULT);
    sim_wire_from_client(&session, requests);
    fuzz_wire_decide_all(&session, SIM_WIRE_NO_FAULT);
    FUZZ_CHECK(route.refusal == NULL || session.is_closing);
    sim_wire_free(&session);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    fuzz_wire(text_of("*1\r\n$4\r\nPING\r\n"), data, size);
    send_after_restart((text_view){(const char *)data, size});
    return 0;
}
