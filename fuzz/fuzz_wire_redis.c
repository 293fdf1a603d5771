/* Bytes as a conversation with Redis (wire_properties.h), and as routed requests (wire_route.h). */
#include "fuzz/wire_route.h"

/* `~` is a database, `?` is any text, and `#` is a new key. */
static const char *const commands[] = {"SET # ?",
                                       "SET # ? NX",
                                       "SELECT ~",
                                       "select ~",
                                       "RESET",
                                       "AUTH ?",
                                       "HELLO 3",
                                       "MULTI",
                                       "EXEC",
                                       "FLUSHALL shop",
                                       "EVAL redis.call('set',KEYS[1],ARGV[1]) 1 # ?",
                                       "MOVE # bank",
                                       "SwapDB run bank",
                                       "COPY # ? REPLACE db bank",
                                       "CONFIG SET bank ?",
                                       "EVAL redis.pcall(\"select\",ARGV[1]) 0 bank"};

/* A connection starts in database 0, and returns there with RESET. */
static void check_selection(text_view sent) {
    bool has_selected = false;
    while (sent.len > 0) {
        text_view line = text_cut(&sent, '\n');
        has_selected = text_is(line, "SELECT\r") || (has_selected && !text_is(line, "RESET\r"));
        FUZZ_CHECK(has_selected || !(text_is(line, "SET\r") || text_is(line, "FLUSHDB\r")));
    }
}

static void put_command(struct fuzz_client *client) {
    struct text words = {0}, word = {0};
    int count = 0;
    check_selection(text_all(&client->session.to_server));
    for (text_view rest = text_of(FUZZ_PICK(client, commands)); rest.len > 0; count++) {
        text_view pattern = text_cut(&rest, ' ');
        word.len = 0;
        if (text_is(pattern, "?")) {
            text_format(&word, "%c\r\n$1", fuzz_character(client));
        } else if (text_is(pattern, "#")) {
            text_format(&word, "key%zu", client->session.to_server.len);
        } else {
            text_put(&word, text_is(pattern, "~") ? text_of(fuzz_database(client)) : pattern);
        }
        text_format(&words, "$%zu\r\n%.*s\r\n", word.len, TEXT_ARG(word));
    }
    text_format(&client->request, "*%d\r\n%.*s", count, TEXT_ARG(words));
    text_free(&words);
    text_free(&word);
}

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
    fuzz_route(put_command, put_command, data, size);
    return 0;
}
