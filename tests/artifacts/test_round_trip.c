/* Seeded property: any string, in any place, survives being dumped or shrunk and loaded again. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "sim/scenario/scenario_load.h"
#include "sim/sweep/shrink/document.h"

#include <stdlib.h>
#include <string.h>

/* Each @ becomes a random string. */
static const char template[] =
    "apiVersion: waggle/v1alpha1\nname: test\nduration: 1m\nquestion: @\n"
    "services: [{ id: s, type: search, token: @, indexPrefix: @ }]\n"
    "exporters:\n"
    "  - { id: a, path: @, args: { ? @ : [@, { k: @ }, 1.5e+3, -7, true, null] },\n"
    "      sink: { contents: @ } }\n"
    "  - { id: b, type: stdio, command: [@, @], directory: @, environment: { ? @ : @ } }\n"
    "  - { id: c, jarPath: c.jar, className: @, args: { k: @ } }\n"
    "steps: [{ at: 1s, do: request, request: \"POST /backups\", body: @ }]\n"
    "tolerate: [{ invariant: liveness, partition: 1, max: 1, reason: @ }]\n";

static uint32_t draw(uint64_t *state, size_t bound) {
    *state = *state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (uint32_t)((*state >> 33) % bound);
}

static void write_random_string(uint64_t *random, bool may_be_long, FILE *out) {
    static const uint32_t ranges[][2] = {
        {0x01, 0x21},     {0x20, 0x2e},     {0x3e, 0x7f},     {0x7f, 0xa2},
        {0x2027, 0x202b}, {0xd7ff, 0xd800}, {0xfefe, 0xff00}, {0xfffc, 0x10002}};
    uint32_t count = may_be_long && draw(random, 10) == 0 ? 1100 : 1 + draw(random, 8);
    fputc('"', out);
    for (uint32_t i = 0; i < count; i++) {
        const uint32_t *range = ranges[draw(random, sizeof ranges / sizeof ranges[0])];
        fprintf(out, "\\U%08x", range[0] + draw(random, range[1] - range[0]));
    }
    fputc('"', out);
}

static struct sim_scenario *load(char *text) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    if (sim_scenario_parse("/absent/test.yaml", text, strlen(text), &scenario, &diagnostics) != 0) {
        sim_diagnostics_print(&diagnostics, stderr);
        fail();
    }
    sim_diagnostics_done(&diagnostics);
    free(text);
    return scenario;
}

static struct sim_scenario *draw_scenario(uint64_t random) {
    char *text;
    size_t len;
    FILE *out = open_memstream(&text, &len);
    for (const char *at = template; *at != '\0'; at++) {
        if (*at == '@') {
            write_random_string(&random, at[-2] == '?', out);
        } else {
            fputc(*at, out);
        }
    }
    fclose(out);
    return load(text);
}

static void check_same(const struct sim_scenario *a, struct sim_scenario *b) {
    assert_string_equal(a->description, b->description);
    assert_string_equal(a->services[0].token, b->services[0].token);
    assert_string_equal(a->services[0].index_prefix, b->services[0].index_prefix);
    assert_string_equal(a->exporters[0].path, b->exporters[0].path);
    assert_string_equal(a->exporters[0].args_json, b->exporters[0].args_json);
    assert_string_equal(a->exporters[0].contents, b->exporters[0].contents);
    assert_string_equal(a->exporters[1].program_json, b->exporters[1].program_json);
    assert_string_equal(a->exporters[2].program_json, b->exporters[2].program_json);
    assert_string_equal(a->exporters[2].args_json, b->exporters[2].args_json);
    assert_string_equal(a->steps[0].body, b->steps[0].body);
    assert_string_equal(a->tolerates[0].reason, b->tolerates[0].reason);
    sim_scenario_free(b);
}

static void strings_survive(void **state) {
    (void)state;
    for (uint64_t seed = 0; seed < 300; seed++) {
        struct sim_scenario *scenario = draw_scenario(seed);
        struct shrink_node document;
        /* Dumped as they are: a token that counts as a secret would need its file. */
        struct sim_scenario without_secrets = *scenario;
        without_secrets.secrets = NULL;
        check_same(scenario, load(shrink_dump(&without_secrets)));
        assert_true(shrink_document_of(&without_secrets, &document));
        check_same(scenario, load(shrink_document_text(&document)));
        shrink_document_done(&document);
        sim_scenario_free(scenario);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(strings_survive)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
