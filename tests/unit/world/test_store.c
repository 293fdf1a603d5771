/* The simulated store of objects: what each call does, and how long it takes. */
#include "lib/test_env.h"
#include "sim/world/sim_store.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

struct world {
    struct wg_env *env;
    struct sim_choices *choices;
    struct sim_store *store;
    struct sim_errand *last; /* its answer can be read */
    struct sim_fact fact;
    wg_time now, took;
};

static void keep_fact(void *ctx, const struct sim_fact *fact) {
    ((struct world *)ctx)->fact = *fact;
}

static void begin(struct world *w) {
    struct sim_store_options options = {
        .on = 1, .latency = {.base = 20 * WG_MS}, .bytes_per_second = 1000};
    memset(w, 0, sizeof *w);
    w->env = test_env_new();
    w->choices = sim_choices_new(1);
    w->store = sim_store_new(&options, 2, w->choices, keep_fact, w);
}

static void end(struct world *w) {
    sim_errand_free(w->last);
    sim_store_free(w->store);
    sim_choices_free(w->choices);
    test_env_free(w->env);
}

static const struct wg_store_answer *call(struct world *w, struct wg_store_call call,
                                          const char *content) {
    wg_time at;
    call.content =
        content == NULL ? NULL : wg_buf_copy(w->env, content, (uint32_t)strlen(content));
    if (w->last != NULL) {
        sim_errand_free(w->last);
    }
    w->last = sim_store_send(w->store, 0, 1, &call, w->now, &at);
    wg_time back = sim_store_do(w->store, w->last, at);
    w->took = back - w->now;
    w->now = back;
    return &w->last->answer;
}

static const struct wg_store_answer *put(struct world *w, const char *key, const char *content) {
    return call(w, (struct wg_store_call){.kind = WG_STORE_PUT, .key = key}, content);
}

static void expect_content(struct world *w, const char *key, uint64_t offset, uint32_t length,
                           const char *content) {
    const struct wg_store_answer *answer = call(
        w,
        (struct wg_store_call){
            .kind = WG_STORE_GET, .key = key, .offset = offset, .length = length},
        NULL);
    assert_int_equal(answer->result, WG_STORE_OK);
    assert_int_equal(answer->content->len, strlen(content));
    assert_memory_equal(answer->content->bytes, content, strlen(content));
}

static void objects_are_written_read_and_deleted(void **unused) {
    (void)unused;
    struct world w;
    begin(&w);
    assert_int_equal(put(&w, "a", "first")->result, WG_STORE_OK);
    assert_int_equal(w.fact.kind, SIM_FACT_OBJECT);
    assert_int_equal(w.fact.c, 5);
    assert_int_equal(put(&w, "a", "second")->result, WG_STORE_OK);
    expect_content(&w, "a", 0, 100, "second");
    expect_content(&w, "a", 2, 3, "con");
    expect_content(&w, "a", 9, 3, "");
    struct wg_store_call delete = {.kind = WG_STORE_DELETE, .key = "a"};
    assert_int_equal(call(&w, delete, NULL)->result, WG_STORE_OK);
    assert_int_equal(call(&w, delete, NULL)->result, WG_STORE_OK);
    struct wg_store_call get = {.kind = WG_STORE_GET, .key = "a", .length = 1};
    assert_int_equal(call(&w, get, NULL)->result, WG_STORE_NOT_FOUND);
    end(&w);
}

static void listings_have_pages_of_the_chosen_size(void **unused) {
    (void)unused;
    struct world w;
    begin(&w);
    sim_store_free(w.store);
    struct sim_store_options options = {.on = 1, .bytes_per_second = 1000, .page_size = 2};
    w.store = sim_store_new(&options, 2, w.choices, keep_fact, &w);
    put(&w, "a1", "x");
    put(&w, "a2", "x");
    put(&w, "a3", "x");
    struct wg_store_call list = {.kind = WG_STORE_LIST, .key = "a", .after = ""};
    assert_int_equal(call(&w, list, NULL)->name_count, 2);
    assert_true(w.last->answer.more);
    list.after = "a2";
    assert_int_equal(call(&w, list, NULL)->name_count, 1);
    assert_false(w.last->answer.more);
    end(&w);
}

static void conditions_of_a_put_are_kept(void **unused) {
    (void)unused;
    struct world w;
    char version[32];
    begin(&w);
    struct wg_store_call first = {.kind = WG_STORE_PUT, .key = "a", .if_absent = true};
    assert_int_equal(call(&w, first, "1")->result, WG_STORE_OK);
    assert_int_equal(call(&w, first, "2")->result, WG_STORE_EXISTS);
    expect_content(&w, "a", 0, 9, "1");
    (void)snprintf(version, sizeof version, "%s", w.last->answer.version);
    struct wg_store_call next = {.kind = WG_STORE_PUT, .key = "a", .if_version = version};
    assert_int_equal(call(&w, next, "3")->result, WG_STORE_OK);
    assert_int_equal(call(&w, next, "4")->result, WG_STORE_EXISTS);
    next.key = "b";
    assert_int_equal(call(&w, next, "5")->result, WG_STORE_NOT_FOUND);
    expect_content(&w, "a", 0, 9, "3");
    end(&w);
}

static void upload_is_an_object_when_it_is_finished(void **unused) {
    (void)unused;
    struct world w;
    begin(&w);
    struct wg_store_call make = {.kind = WG_STORE_BEGIN, .key = "large"};
    uint64_t upload = call(&w, make, NULL)->upload;
    struct wg_store_call part = {.kind = WG_STORE_PART, .key = "large", .upload = upload};
    struct wg_store_call finish = {
        .kind = WG_STORE_FINISH, .key = "large", .upload = upload, .part = 2};
    part.part = 2;
    assert_int_equal(call(&w, part, "def")->result, WG_STORE_OK);
    assert_int_equal(call(&w, finish, NULL)->result, WG_STORE_NOT_FOUND);
    part.part = 1;
    assert_int_equal(call(&w, part, "abc")->result, WG_STORE_OK);
    assert_int_equal(call(&w, finish, NULL)->result, WG_STORE_OK);
    expect_content(&w, "large", 0, 9, "abcdef");
    expect_content(&w, "large", 2, 2, "cd");
    upload = call(&w, make, NULL)->upload;
    struct wg_store_call abort = {.kind = WG_STORE_ABORT, .key = "large", .upload = upload};
    assert_int_equal(call(&w, abort, NULL)->result, WG_STORE_OK);
    part.upload = upload;
    assert_int_equal(call(&w, part, "abc")->result, WG_STORE_NOT_FOUND);
    end(&w);
}

static void lists_are_ordered_and_go_on(void **unused) {
    (void)unused;
    struct world w;
    begin(&w);
    static const char *const names[] = {"b/3", "a/1", "b/1", "b/20", "c"};
    for (uint32_t i = 0; i < 5; i++) {
        put(&w, names[i], "x");
    }
    struct wg_store_call list = {.kind = WG_STORE_LIST, .key = "b/", .after = ""};
    const struct wg_store_answer *answer = call(&w, list, NULL);
    assert_int_equal(answer->name_count, 3);
    assert_string_equal(answer->names[0], "b/1");
    assert_string_equal(answer->names[1], "b/20");
    assert_string_equal(answer->names[2], "b/3");
    assert_false(answer->more);
    list.after = "b/1";
    answer = call(&w, list, NULL);
    assert_int_equal(answer->name_count, 2);
    list.after = "b/3";
    assert_int_equal(call(&w, list, NULL)->name_count, 0);
    end(&w);
}

static void bytes_take_their_time(void **unused) {
    (void)unused;
    struct world w;
    begin(&w);
    put(&w, "a", "0123456789");
    assert_int_equal(w.took, 30 * WG_MS); /* 10 ms for the bytes, 20 ms there and back */
    struct wg_store_call one = {.kind = WG_STORE_PUT, .key = "b"};
    wg_time at[2];
    struct sim_errand *errands[2];
    for (uint32_t i = 0; i < 2; i++) {
        one.content = wg_buf_new(w.env, 20000);
        memset(one.content->bytes, 0, 20000);
        errands[i] = sim_store_send(w.store, 0, 1, &one, w.now, &at[i]);
    }
    assert_int_equal(at[1] - at[0], 20 * WG_SECOND); /* one after the other */
    put(&w, "c", "0123456789");
    assert_int_equal(w.took, 30 * WG_MS); /* does not wait for them */
    sim_errand_free(errands[0]);
    sim_errand_free(errands[1]);
    end(&w);
}

static void expect(struct world *w, struct sim_store_faults faults, enum wg_store_result result,
                   wg_time at_least) {
    sim_store_set_faults(w->store, &faults);
    assert_int_equal(put(w, "b", "new")->result, result);
    assert_true(w->took >= at_least);
}

static void faults_refuse_calls(void **unused) {
    (void)unused;
    struct world w;
    begin(&w);
    expect(&w, (struct sim_store_faults){.away = true}, WG_STORE_UNAVAILABLE, 10 * WG_SECOND);
    expect(&w, (struct sim_store_faults){.denied = true}, WG_STORE_DENIED, 0);
    expect(&w, (struct sim_store_faults){.no_bucket = true}, WG_STORE_DENIED, 0);
    expect(&w, (struct sim_store_faults){.busy = 1000000}, WG_STORE_UNAVAILABLE, 0);
    expect(&w, (struct sim_store_faults){.broken_uploads = 1000000}, WG_STORE_UNKNOWN, 0);
    char byte;
    assert_int_equal(sim_store_read(w.store, "b", 0, &byte, 1), 0);
    assert_int_equal(sim_store_count(w.store, SIM_STORE_IS_AWAY), 1);
    expect(&w, (struct sim_store_faults){.latency = 5 * WG_SECOND}, WG_STORE_OK, 5 * WG_SECOND);
    expect(&w, (struct sim_store_faults){.bytes_per_second = 1}, WG_STORE_OK, 3 * WG_SECOND);
    expect(&w, (struct sim_store_faults){0}, WG_STORE_OK, 0);
    assert_true(w.took < WG_SECOND);
    end(&w);
}

static void a_lost_answer_is_of_a_call_that_was_done(void **unused) {
    (void)unused;
    struct world w;
    begin(&w);
    expect(&w, (struct sim_store_faults){.lost_answers = 1000000}, WG_STORE_UNKNOWN,
           30 * WG_SECOND);
    assert_int_equal(w.fact.b, WG_STORE_OK);
    sim_store_set_faults(w.store, &(struct sim_store_faults){0});
    expect_content(&w, "b", 0, 100, "new");
    end(&w);
}

static void keep_damage(void *ctx, const char *name, uint64_t size, bool damaged) {
    assert_string_equal(name, "b");
    assert_int_equal(size, 3);
    *(bool *)ctx = damaged;
}

/* What is damaged when it is stored stays so; judges see what the store was given. */
static void damage_is_stored_or_read(void **unused) {
    (void)unused;
    struct world w;
    begin(&w);
    struct wg_store_call read = {.kind = WG_STORE_GET, .key = "b", .length = 100};
    char given[3];
    bool damaged = true;
    expect(&w, (struct sim_store_faults){0}, WG_STORE_OK, 0);
    sim_store_set_faults(w.store, &(struct sim_store_faults){.damaged_reads = 1000000});
    assert_true(memcmp(call(&w, read, NULL)->content->bytes, "new", 3) != 0);
    sim_store_set_faults(w.store, &(struct sim_store_faults){0});
    expect_content(&w, "b", 0, 100, "new");
    sim_store_look(w.store, "b", keep_damage, &damaged);
    assert_false(damaged);
    expect(&w, (struct sim_store_faults){.damaged_writes = 1000000}, WG_STORE_OK, 0);
    sim_store_set_faults(w.store, &(struct sim_store_faults){0});
    assert_true(memcmp(call(&w, read, NULL)->content->bytes, "new", 3) != 0);
    sim_store_look(w.store, "b", keep_damage, &damaged);
    assert_true(damaged);
    assert_int_equal(sim_store_read(w.store, "b", 0, given, 100), 3);
    assert_memory_equal(given, "new", 3);
    end(&w);
}

static void only_a_single_upload_of_a_minute_is_long(void **unused) {
    (void)unused;
    static char minute[70001], seconds[20001];
    memset(minute, 'x', sizeof minute - 1);
    memset(seconds, 'x', sizeof seconds - 1);
    struct world w;
    begin(&w);
    for (int i = 0; i < 5; i++) {
        put(&w, "a", seconds);
        assert_false(sim_store_has_long_upload(w.store, 0, w.now - WG_SECOND));
    }
    put(&w, "b", minute);
    assert_true(sim_store_has_long_upload(w.store, 0, w.now - WG_SECOND));
    assert_false(sim_store_has_long_upload(w.store, 1, w.now - WG_SECOND));
    expect_content(&w, "b", 0, sizeof minute, minute);
    assert_false(sim_store_has_long_upload(w.store, 0, w.now - WG_SECOND));
    end(&w);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(faults_refuse_calls),
        cmocka_unit_test(a_lost_answer_is_of_a_call_that_was_done),
        cmocka_unit_test(damage_is_stored_or_read),
        cmocka_unit_test(objects_are_written_read_and_deleted),
        cmocka_unit_test(conditions_of_a_put_are_kept),
        cmocka_unit_test(upload_is_an_object_when_it_is_finished),
        cmocka_unit_test(lists_are_ordered_and_go_on),
        cmocka_unit_test(listings_have_pages_of_the_chosen_size),
        cmocka_unit_test(bytes_take_their_time),
        cmocka_unit_test(only_a_single_upload_of_a_minute_is_long),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
