/* A folder as a store: what all stores do, and what only a folder can do wrong. */
#include "sim/zeebe/store/folder.h"
#include "tests/lib/store_checks.h"
#include "tests/lib/test_env.h"

#include <setjmp.h>
#include <stdarg.h>
#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct place {
    char dir[64];
    struct wg_env *env;
    struct store *store;
};

static int begin(void **state) {
    static struct place place;
    char why[STORE_REASON_BYTES] = "";
    strcpy(place.dir, P_tmpdir "/waggle-folder-XXXXXX");
    assert_non_null(mkdtemp(place.dir));
    place.env = test_env_new();
    place.store = store_open_folder(place.env, place.dir, why);
    assert_string_equal(why, "");
    *state = &place;
    return 0;
}

static int end(void **state) {
    struct place *place = *state;
    store_free(place->store);
    assert_int_equal(rmdir(place->dir), 0); /* nothing is left */
    test_env_free(place->env);
    return 0;
}

static uint8_t call(struct place *place, struct wg_store_call call) {
    struct wg_store_answer answer;
    if (call.kind == WG_STORE_PUT) {
        call.content = wg_buf_copy(place->env, "x", 1);
    }
    store_call(place->store, &call, &answer);
    return answer.result;
}

static void does_what_stores_do(void **state) {
    struct place *place = *state;
    check_store(place->store, STORE_KEEPS_CONDITIONS | STORE_IS_EXACT, 120);
}

/* More names than a page has, some of them in folders that sort otherwise than their files. */
static void lists_in_pages(void **state) {
    enum { FILES = 2345 };
    struct place *place = *state;
    char name[128];
    char last[64] = "";
    uint32_t count = 0;
    for (uint32_t i = 0; i < FILES; i++) {
        snprintf(name, sizeof name, "%s/%u%s", place->dir, i % 7, i % 2 == 0 ? "" : "-");
        (void)mkdir(name, 0700);
        snprintf(name, sizeof name, "%s/%u%s/%u", place->dir, i % 7, i % 2 == 0 ? "" : "-", i);
        FILE *file = fopen(name, "w");
        assert_non_null(file);
        fclose(file);
    }
    for (uint32_t page = 0; page < 3; page++) {
        struct wg_store_answer answer;
        struct wg_store_call one = {.kind = WG_STORE_LIST, .key = "", .after = last};
        store_call(place->store, &one, &answer);
        assert_int_equal(answer.more, page < 2);
        for (uint32_t i = 0; i < answer.name_count; i++) {
            assert_true(strcmp(answer.names[i], last) > 0);
            snprintf(last, sizeof last, "%s", answer.names[i]);
            snprintf(name, sizeof name, "%s/%s", place->dir, last);
            assert_int_equal(unlink(name), 0);
            count++;
        }
    }
    assert_int_equal(count, FILES);
    for (uint32_t i = 0; i < 14; i++) {
        snprintf(name, sizeof name, "%s/%u%s", place->dir, i % 7, i < 7 ? "" : "-");
        assert_int_equal(rmdir(name), 0);
    }
}

static void keeps_backups(void **state) {
    struct place *place = *state;
    check_backup(place->store, WG_MANIFEST_STORE, "");
    check_backup(place->store, WG_MANIFEST_S3, "some/base");
}

static void keeps_objects_when_it_is_closed(void **state) {
    struct place *place = *state;
    char why[STORE_REASON_BYTES] = "";
    struct store *first = place->store;
    assert_int_equal(call(place, (struct wg_store_call){.kind = WG_STORE_PUT, .key = "a/b"}),
                     WG_STORE_OK);
    store_free(first);
    place->store = store_open_folder(place->env, place->dir, why);
    assert_non_null(place->store);
    struct wg_store_call get = {.kind = WG_STORE_GET, .key = "a/b", .length = 9};
    assert_int_equal(call(place, get), WG_STORE_OK);
    get.kind = WG_STORE_DELETE;
    assert_int_equal(call(place, get), WG_STORE_OK);
}

/* Whatever the kind of call, nothing outside is read, written or removed. */
static void refuses_names_that_leave(void **state) {
    static const char *const names[] = {"../x", "a/../../x", "/x", "a//x", "", "a/", "./x", "a/.",
                                        ".waggle-1", "a/.waggle-1/b"};
    struct place *place = *state;
    char outside[80];
    snprintf(outside, sizeof outside, "%s-outside", place->dir);
    assert_int_equal(mkdir(outside, 0700), 0);
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        for (int kind = WG_STORE_PUT; kind <= WG_STORE_DELETE; kind++) {
            struct wg_store_call one = {.kind = (uint8_t)kind, .key = names[i], .length = 9};
            if (kind != WG_STORE_LIST && kind != WG_STORE_PART) {
                assert_int_equal(call(place, one), WG_STORE_DENIED);
            }
        }
    }
    /* A link in the store leads nowhere either. */
    char link[80];
    snprintf(link, sizeof link, "%s/link", place->dir);
    assert_int_equal(symlink(outside, link), 0);
    struct wg_store_call one = {.kind = WG_STORE_PUT, .key = "link/x"};
    assert_int_equal(call(place, one), WG_STORE_DENIED);
    struct wg_store_call list = {.kind = WG_STORE_LIST, .key = ""};
    assert_int_equal(call(place, list), WG_STORE_OK);
    assert_int_equal(unlink(link), 0);
    assert_int_equal(rmdir(outside), 0);
}

static void says_why_it_cannot_be_opened(void **state) {
    struct place *place = *state;
    char why[STORE_REASON_BYTES] = "";
    assert_null(store_open_folder(place->env, "/no/such/folder", why));
    assert_string_equal(why, "/no/such/folder: No such file or directory");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(does_what_stores_do, begin, end),
        cmocka_unit_test_setup_teardown(lists_in_pages, begin, end),
        cmocka_unit_test_setup_teardown(keeps_backups, begin, end),
        cmocka_unit_test_setup_teardown(keeps_objects_when_it_is_closed, begin, end),
        cmocka_unit_test_setup_teardown(refuses_names_that_leave, begin, end),
        cmocka_unit_test_setup_teardown(says_why_it_cannot_be_opened, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
