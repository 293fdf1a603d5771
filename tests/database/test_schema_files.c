/* The files of a schema: their encodings, and Flyway's names, order and placeholders. */
#include "sim/os/files.h"
#include "sim/sinks/database/flyway.h"
#include "sim/sinks/database/flyway_settings.h"

#include <setjmp.h>
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#define PUT(name, bytes) put(name, (text_view){bytes, sizeof(bytes) - 1})

static int enter_folder(void **state) {
    *state = cli_scratch_folder();
    return chdir(*state);
}

static int remove_folder(void **state) {
    cli_remove_folder(*state);
    free(*state);
    return chdir("/");
}

static void put(const char *path, text_view bytes) {
    assert_true(cli_make_parent_folders(path) && cli_replace_file(path, bytes.ptr, bytes.len));
}

/* `expected`: the joined texts, or the start of the error. */
static void expect(const char *path, bool is_valid, const char *expected) {
    struct sim_schema_files files;
    struct text out = {0};
    bool good = sim_schema_files_read(path, (struct sim_schema_target){.user = "me"}, &files, &out);
    for (size_t i = 0; i < files.count; i++) {
        text_add(&out, files.items[i].text);
    }
    out.len = !good && out.len > strlen(expected) ? strlen(expected) : out.len;
    assert_string_equal(text_terminate(&out), expected);
    assert_int_equal(good, is_valid);
    sim_schema_files_free(&files);
    text_free(&out);
}

static void a_file_is_decoded_or_has_a_remedy(void **state) {
    (void)state;
    PUT("little.sql", "\xFF\xFE-\0\xE9\0");
    PUT("big.sql", "\xFE\xFF\0-\0\xE9");
    PUT("marked.sql", "\xEF\xBB\xBF${kept}");
    PUT("f/odd", "\xFF\xFE-\0-");
    PUT("f/toc.dat", "PGDMP\1\0");
    PUT("f/zip", "PK\3\4\0");
    expect("little.sql", true, "-é");
    expect("big.sql", true, "-é");
    expect("marked.sql", true, "${kept}");
    expect("f/odd", false, "f/odd: it is damaged");
    expect("f/toc.dat", false, "f/toc.dat: it is an archive of pg_dump. Convert");
    expect("f", false, "f: it is an archive of pg_dump. Convert");
    expect("f/zip", false, "f/zip: it is not text");
    PUT("token", "a secret\n");
    expect("token", false, "token: it has no SQL statement");
}

static void count_path(void *count, const char *path) { *(int *)count += access(path, R_OK) == 0; }

static void a_folder_has_the_order_of_flyway(void **state) {
    int count = 0;
    (void)state;
    PUT("m/V10__c.sql", "c");
    PUT("m/z/V1_10__b.SQL", "b");
    PUT("m/V1.9.sql", "a");
    PUT("m/R__viewS.sql", "s");
    PUT("m/R__view_x.sql", "r");
    PUT("m/U10__c.sql", "undo");
    PUT("m/afterMigrateError.sql", "error");
    PUT("m/.old/V10__c.sql", "hidden");
    PUT("m/README.md", "text");
    assert_int_equal(symlink("..", "m/z/cycle"), 0);
    expect("m", true, "abcrs");
    sim_schema_each_path("m", count_path, &count);
    assert_int_equal(count, 7);
    PUT("m/B1__old.sql", "old");
    PUT("m/B1.10__all.sql", "B");
    PUT("m/beforeMigrate.sql", "<");
    PUT("m/afterEachMigrate.sql", ",");
    PUT("m/afterMigrate__grants.sql", ">");
    expect("m/", true, "<B,c,r,s,>");
}

static void mistakes_in_a_folder_are_named(void **state) {
    (void)state;
    expect(".", false, ".: the folder has no migrations");
    PUT("a/V1__a.sql", "");
    PUT("a/V01.0__b.sql", "");
    expect("a", false, "a/V1__a.sql: it has the same version as a/V01.0__b.sql");
    PUT("b/V1_tables.sql", "");
    expect("b", false, "b/V1_tables.sql: Flyway would not run");
    PUT("c/V2__Rows.class", "");
    expect("c", false, "c/V2__Rows.class: only SQL");
}

static void placeholders_need_values(void **state) {
    (void)state;
    PUT("m/V1__a.sql", "${flyway:user} $${\"a\"}$$\n${Owner}");
    expect("m", false, "m/V1__a.sql:2: the placeholder ${Owner} has no value");
    PUT("m/flyway.conf", "flyway.placeholders.owner = shop\r\n#flyway.placeholders.owner=old");
    expect("m", true, "me $${\"a\"}$$\nshop");
    setenv("FLYWAY_PLACEHOLDERS_OWNER", "bank", 1);
    expect("m", true, "me $${\"a\"}$$\nbank");
    PUT("m/V1__a.sql.conf", "placeholderReplacement=false");
    expect("m", true, "${flyway:user} $${\"a\"}$$\n${Owner}");
}

static void random_versions_are_sorted_by_their_numbers(void **state) {
    enum { COUNT = 20 };
    (void)state;
    for (unsigned seed = 1; seed <= 200; seed++) {
        char *sorted[COUNT], *shuffled[COUNT] = {0};
        struct sim_schema_files files = {0};
        unsigned random = seed;
        for (int i = 0, number = 0; i < COUNT; i++) {
            int style = rand_r(&random), place = rand_r(&random) % (i + 1);
            number += 1 + rand_r(&random) % 40;
            sorted[i] = cli_text("%d/V%0*d%c%d%s__x.sql", style % 7, style % 25, number / 30,
                                 "._"[style % 2], number % 30, style % 3 == 0 ? ".0" : "");
            shuffled[i] = shuffled[place];
            shuffled[place] = sorted[i];
        }
        assert_true(sim_flyway_order(shuffled, COUNT, &files, &(struct text){0}));
        assert_int_equal(files.count, COUNT);
        for (int i = 0; i < COUNT; i++) {
            assert_string_equal(files.items[i].path, sorted[i]);
            free(sorted[i]);
        }
        sim_schema_files_free(&files);
    }
}

#define IN_FOLDER(test) cmocka_unit_test_setup_teardown(test, enter_folder, remove_folder)

static void each_unknown_setting_in_a_random_file_is_named(void **state) {
    static const char *const lines[] = {"# flyway.k%u=v\n", "flyway.user = %u\r\n",
                                        "\n  flyway.placeholders.k%u=a=b\n", " flyway.k%u =v\r\n"};
    (void)state;
    for (unsigned seed = 1; seed <= 50; seed++) {
        struct sim_db_names warnings = {0};
        struct text settings = {0};
        size_t unknown = 0;
        for (unsigned i = 0, random = seed; i < 20; i++) {
            int kind = rand_r(&random) % 4;
            text_format(&settings, lines[kind], i);
            unknown += kind == 3;
        }
        sim_flyway_check_file("flyway.conf", text_terminate(&settings), SIM_SQLITE_TARGET,
                              &warnings);
        assert_int_equal(warnings.count, unknown);
        sim_db_names_free(&warnings);
        text_free(&settings);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_unknown_setting_in_a_random_file_is_named),
        IN_FOLDER(a_file_is_decoded_or_has_a_remedy),
        IN_FOLDER(a_folder_has_the_order_of_flyway),
        IN_FOLDER(mistakes_in_a_folder_are_named),
        IN_FOLDER(placeholders_need_values),
        cmocka_unit_test(random_versions_are_sorted_by_their_numbers),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
