/* Finding and masking secrets: known spellings, and seeded properties of streams and recordings. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "sim/os/secrets/detect.h"
#include "sim/os/secrets/encodings.h"
#include "sim/os/secrets/masked_pipe.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static uint32_t draw(uint64_t *state, size_t bound) {
    *state = *state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (uint32_t)((*state >> 33) % bound);
}

static void embedded_secrets_are_found_and_settings_are_not(void **state) {
    static const char *const rows[][2] = {
        {"redis://sesame@host/1", "redis://******@host/1"},
        {"db://me:p@ss-word@host/x", "db://me:*********@host/x"},
        {"jdbc:x://h/d?user=anna&password=sesame&ssl=true",
         "jdbc:x://h/d?user=anna&password=******&ssl=true"},
        {"PGPASSWORD='two words' psql", "PGPASSWORD='*********' psql"},
        {"tool --api-key sesame --size 1000", "tool --api-key ****** --size 1000"},
        {"curl -u anna:sesame", "curl -u anna:******"},
        {"-H 'Authorization: Bearer sesame'", "-H 'Authorization: Bearer ******'"},
        {"{\"clientSecret\": \"sesame\"}", "{\"clientSecret\": \"******\"}"},
        {"redis-cli -p 6379 -a se,same keys", "redis-cli -p 6379 -a ******* keys"},
        {"/bin/mysql -u anna -psesame shop", "/bin/mysql -u anna -p****** shop"},
        {"sqlcmd -Q 'a; b' \\\n -P 'two words'", "sqlcmd -Q 'a; b' \\\n -P '*********'"},
        {"sshpass -p sesame ssh -p 2222 db", "sshpass -p ****** ssh -p 2222 db"},
        {"mysql -p shop; psql -p 5432; redis-cli get x | grep -a word", NULL},
        {"key=0123456789abcdef", "key=****************"},
        {"key=position bypass=always useToken=false", NULL},
        {"password=$DB_PASSWORD token=${env.TOKEN} http://host:9200/a@b", NULL}};
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct sim_secrets *secrets = sim_secrets_new();
        char *text = strdup(rows[i][0]);
        sim_secrets_add_embedded(secrets, "row", text, true);
        sim_secrets_mask_text(secrets, text);
        assert_string_equal(text, rows[i][rows[i][1] != NULL]);
        free(text);
        sim_secrets_free(secrets);
    }
}

/* Some secrets that overlap and repeat themselves, among other text. Returns the length. */
static size_t draw_text(uint64_t *random, struct sim_secrets *secrets, char *text, size_t size) {
    static const char alphabet[] = "aab\"/ %\n";
    char values[3][32] = {{0}};
    size_t len = 0;
    for (size_t i = 0; i < 3; i++) {
        for (size_t k = 0, count = 4 + draw(random, 24); k < count; k++) {
            values[i][k] = alphabet[draw(random, sizeof alphabet - 1)];
        }
        sim_secrets_add(secrets, "drawn", values[i], sizeof values[i], false);
    }
    for (size_t i = 0; i < 8; i++) {
        char *piece = sim_encode(values[draw(random, 3)], draw(random, SIM_ENCODINGS));
        len += (size_t)snprintf(text + len, size - len, "%.*s%s", (int)draw(random, 4), "a-b",
                                piece);
        free(piece);
    }
    for (size_t i = 0; i < 3; i++) {
        len += (size_t)snprintf(text + len, size - len, "|%s", values[i]);
    }
    return len;
}

static void masking_removes_secrets_and_can_be_undone(void **state) {
    (void)state;
    for (uint64_t seed = 0; seed < 300; seed++) {
        uint64_t random = seed;
        struct sim_secrets *secrets = sim_secrets_new();
        struct sim_secret_match *matches;
        char text[2048], masked[2048];
        size_t len = draw_text(&random, secrets, text, sizeof text);
        memcpy(masked, text, len + 1);
        size_t count = sim_secrets_extract(secrets, masked, len, &matches);
        for (uint32_t i = 0; i < sim_secrets_count(secrets); i++) {
            assert_null(strstr(masked, sim_secrets_at(secrets, i)->value));
        }
        for (size_t i = 0; i < count; i++) {
            assert_true(sim_secrets_restore(secrets, &matches[i], masked, len));
        }
        assert_string_equal(masked, text);
        assert_false(sim_secrets_restore(secrets, &matches[0], masked, matches[0].offset));
        free(matches);
        sim_secrets_free(secrets);
    }
}

static void a_secret_that_arrives_in_pieces_is_masked(void **state) {
    (void)state;
    for (uint64_t seed = 0; seed < 200; seed++) {
        uint64_t random = seed;
        struct sim_secrets *secrets = sim_secrets_new();
        char text[2048], copied[2048] = "";
        int ends[2];
        size_t len = draw_text(&random, secrets, text, sizeof text);
        assert_int_equal(pipe(ends), 0);
        struct sim_masked_pipe *output = sim_masked_pipe_new(secrets, ends[1]);
        for (size_t at = 0, piece; at < len; at += piece) {
            piece = 1 + draw(&random, len - at < 20 ? len - at : 20);
            assert_int_equal(write(sim_masked_pipe_input(output, -1), text + at, piece), piece);
            sim_masked_pipe_drain(output);
        }
        sim_masked_pipe_free(output);
        assert_int_equal(read(ends[0], copied, sizeof copied), len);
        sim_secrets_mask(secrets, text, len);
        assert_string_equal(copied, text);
        close(ends[0]);
        close(ends[1]);
        sim_secrets_free(secrets);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(embedded_secrets_are_found_and_settings_are_not),
        cmocka_unit_test(masking_removes_secrets_and_can_be_undone),
        cmocka_unit_test(a_secret_that_arrives_in_pieces_is_masked)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
