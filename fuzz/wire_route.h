/* The property of a route: only the run's database is addressed.
 *
 * A target builds well-formed requests from its input. It writes the user's database `shop` and
 * the foreign one `bank` only where the server would act on them, and `bank` also into every
 * request that changes the server. So the check needs none of the proxy's parsers: neither word may
 * reach the server. Refusing everything fails too, because requests without `bank` must pass. */
#ifndef FUZZ_WIRE_ROUTE_H
#define FUZZ_WIRE_ROUTE_H

#include "fuzz/wire_properties.h"

#define FUZZ_PICK(client, array)                                                                   \
    ((array)[fuzz_byte((client)->input) % (sizeof(array) / sizeof *(array))])

struct fuzz_client {
    struct wg_bytes *input;
    struct sim_wire_route route;
    struct sim_wire_session session;
    struct text request;
    bool may_be_refused;
};

static inline bool fuzz_contains(const struct text *text, const char *word) {
    return text->len > 0 && memmem(text->ptr, text->len, word, strlen(word)) != NULL;
}

static inline const char *fuzz_database(struct fuzz_client *client) {
    static const char *const names[] = {"shop", "shop", "shop", "run", "bank"};
    return FUZZ_PICK(client, names);
}

/* Any byte but NUL and the last letters of the two words; often one that means something in SQL. */
static inline char fuzz_character(struct fuzz_client *client) {
    static const char special[] = "'\"`\\;#-/*$.(\n";
    uint8_t byte = fuzz_byte(client->input);
    bool is_plain = byte != 0 && byte < 160 && byte != 'p' && byte != 'k';
    return (char)(is_plain ? byte : special[byte % (sizeof special - 1)]);
}

/* In a pattern, `~` is a database, `?` is a string, and a space is any gap. `quote` is that of
 * names. `doubled` has the characters that a string must repeat. */
static inline void fuzz_put_sql(struct fuzz_client *client, struct text *out, const char *pattern,
                                const char *quote, const char *doubled) {
    static const char *const gaps[] = {" ", " ", "\t\r\n", "/**/", " /* '; */ ", " -- \";\n"};
    for (; *pattern != '\0'; pattern++) {
        if (*pattern == '~') {
            const char *mark = fuzz_byte(client->input) % 2 == 0 ? "" : quote;
            text_format(out, "%s%s%s", mark, fuzz_database(client), mark);
        } else if (*pattern == '?') {
            text_add(out, "'");
            for (int left = fuzz_byte(client->input) % 8; left > 0; left--) {
                char each = fuzz_character(client);
                text_put(out, (text_view){(char[]){each, each}, strchr(doubled, each) ? 2 : 1});
            }
            text_add(out, "'");
        } else {
            text_put(out, *pattern == ' ' ? text_of(FUZZ_PICK(client, gaps))
                                          : (text_view){pattern, 1});
        }
    }
}

/* Sends `request` in two pieces, sometimes with a fault. The first one selects the protocol. */
static inline void fuzz_send(struct fuzz_client *client) {
    struct sim_wire_session *session = &client->session;
    struct text *request = &client->request;
    size_t cut = session->state == NULL ? 0 : fuzz_byte(client->input) % request->len;
    size_t before = session->to_server.len;
    uint8_t drawn = fuzz_byte(client->input) % 64;
    enum sim_wire_fault fault =
        drawn < SIM_WIRE_READ_ONLY ? (enum sim_wire_fault)drawn : SIM_WIRE_NO_FAULT;
    client->may_be_refused |= fuzz_contains(request, "bank");
    sim_wire_from_client(session, (text_view){request->ptr, cut});
    sim_wire_from_client(session, (text_view){request->ptr + cut, request->len - cut});
    fuzz_wire_decide_all(session, fault);
    bool stays =
        !fuzz_contains(&session->to_server, "shop") && !fuzz_contains(&session->to_server, "bank");
    bool is_served = client->route.refusal == NULL ? session->to_server.len > before
                                                   : client->may_be_refused && session->is_closing;
    if (!stays || !is_served) {
        fwrite(request->ptr, 1, request->len, stderr);
    }
    FUZZ_CHECK(stays);
    FUZZ_CHECK(is_served);
    request->len = 0;
}

typedef void fuzz_request_writer(struct fuzz_client *client);

/* Opens connections until the input is used up. */
static inline void fuzz_route(fuzz_request_writer *put_first, fuzz_request_writer *put_next,
                              const uint8_t *data, size_t size) {
    for (struct wg_bytes input = wg_bytes_of(data, size); input.len > 0;) {
        struct fuzz_client client = {.input = &input,
                                     .route = {.database = "run", .original = "shop"}};
        client.session.route = &client.route;
        for (int i = 0; i < 8 && !client.session.is_closing; i++) {
            (i == 0 ? put_first : put_next)(&client);
            fuzz_send(&client);
        }
        sim_wire_free(&client.session);
        text_free(&client.request);
    }
}

#endif
