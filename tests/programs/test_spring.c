/* A broker's configuration. Each bound.json in spring/ was printed by Spring Boot itself
 * (java_suite.py checks that), for the application.yaml and the variables beside it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "sim/scenario/spring.h"

#define HEAD "zeebe.broker.exporters.a.args:"

static const char *const no_variables[] = {NULL};

static size_t read_file(const char *folder, const char *name, char *text, size_t size) {
    snprintf(text, size, "tests/programs/spring/%s/%s", folder, name);
    FILE *file = fopen(text, "rb");
    assert_non_null(file);
    size_t len = fread(text, 1, size - 1, file);
    text[len] = '\0';
    fclose(file);
    return len;
}

static void check_folder(const char *folder) {
    char text[4096], lines[4096], why[200], *rest;
    const char *variables[32], *id, *key;
    json_t *exporter, *value;
    read_file(folder, "variables", lines, sizeof lines);
    variables[0] = strtok_r(lines, "\n", &rest);
    for (size_t i = 0; variables[i] != NULL; i++) {
        variables[i + 1] = strtok_r(NULL, "\n", &rest);
    }
    read_file(folder, "bound.json", text, sizeof text);
    json_t *springs = json_loads(text, 0, NULL);
    size_t len = read_file(folder, "application.yaml", text, sizeof text);
    json_t *ours = sim_spring_exporters(text, len, variables, why, sizeof why);
    assert_non_null(ours);
    assert_int_equal(json_object_size(ours), json_object_size(springs));
    json_object_foreach(springs, id, exporter) {
        json_object_foreach(exporter, key, value) {
            json_t *got = sim_spring_get(json_object_get(ours, id), key);
            if (!json_equal(got != NULL ? got : json_null(), value)) {
                fail_msg("%s: %s.%s is %s", folder, id, key, json_dumps(got, JSON_ENCODE_ANY));
            }
        }
    }
    json_decref(springs);
    json_decref(ours);
}

static void it_binds_what_spring_binds(void **state) {
    (void)state;
    check_folder("scalars");
    check_folder("names");
    check_folder("environment");
    check_folder("documents");
}

static void refusals_name_cause_and_place(void **state) {
    static const char *const cases[][2] = {
        {"a: 1\na: 2\n", "line 2: a key occurs twice"},
        {"a: 1\nb: gr\xf6\xdf\x65 x\n", "line 2: invalid"},
        {"a:\n  [b.c]: 1\n", "line 2: a key in brackets needs quotes"},
        {"a: &a [*a, *a]\n", "line 1: too deep"},
        {"[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[", "too deep"},
        {"x: ${x}\n" HEAD " { url: '${x}' }", "`url` have no end"},
        {"spring.config.activate.on-profile: a & b", "document 1: `on-profile`"}};
    char why[200];
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const char *text = cases[i][0];
        assert_null(sim_spring_exporters(text, strlen(text), no_variables, why, sizeof why));
        if (strstr(why, cases[i][1]) == NULL) {
            fail_msg("%s: %s", text, why);
        }
    }
}

/* One property, with its name cut into keys and spelled as the bits of `seed` say. */
static void write_spelled(uint64_t seed, FILE *out) {
    static const char name[] = "zeebe.broker.exporters.a.args.bulk.maxsize";
    int depth = 0;
    for (const char *at = name; *at != '\0'; at++) {
        seed = seed * UINT64_C(6364136223846793005) + 1;
        uint64_t choice = seed >> 61;
        if (*at == '.' && choice < 4) {
            fprintf(out, ":%s%*s", choice < 2 ? "\r\n" : "\n", ++depth, "");
        } else if (*at == '.' || choice > 2) {
            fputc(*at, out);
        } else {
            fprintf(out, "%c%s", *at - 'a' + 'A', choice == 0 ? "" : choice == 1 ? "-" : "_");
        }
    }
}

static void a_later_document_overrides_in_any_spelling(void **state) {
    (void)state;
    for (uint64_t seed = 1; seed <= 500; seed++) {
        char *text, why[200];
        size_t len;
        int size = 0, other = 0;
        FILE *out = open_memstream(&text, &len);
        fputs("\xef\xbb\xbf" HEAD " { bulk: { maxSize: 1, other: 3 } }\n---\n", out);
        write_spelled(seed, out);
        fputs(": 2\n", out);
        fclose(out);
        json_t *bound = sim_spring_exporters(text, len, no_variables, why, sizeof why);
        json_unpack(bound, "{s{s{s{sisi}}}}", "a", "args", "bulk", "maxSize", &size, "other",
                    &other);
        if (size != 2 || other != 3) {
            fail_msg("%s", text);
        }
        json_decref(bound);
        free(text);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(it_binds_what_spring_binds),
        cmocka_unit_test(refusals_name_cause_and_place),
        cmocka_unit_test(a_later_document_overrides_in_any_spelling)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
