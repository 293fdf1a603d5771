/* What the hashes of a run, and the digests in them, notice. */
#include "world_env.h"

#include "sim/world/fact_hash.h"

static uint64_t hash_of(struct sim_fact first, struct sim_fact second) {
    struct sim_run_hash hash;
    sim_run_hash_init(&hash, 0);
    sim_run_hash_fact(&hash, &first);
    sim_run_hash_fact(&hash, &second);
    return hash.value;
}

static void test_every_field_of_a_fact_and_its_place_count(void **state) {
    (void)state;
    const struct sim_fact facts[] = {{.kind = 0},
                                     {.kind = 1},
                                     {.node = 1},
                                     {.partition = 1},
                                     {.at = 1},
                                     {.a = 1},
                                     {.b = 1},
                                     {.c = 1},
                                     {.d = 1},
                                     {.d = 1ULL << 63},
                                     {.ptr = "a", .len = 1},
                                     {.ptr = "a", .len = 2},
                                     {.ptr = "b", .len = 1}};
    const size_t n = sizeof facts / sizeof *facts;
    for (size_t i = 0; i < n * n; i++) {
        for (size_t j = 0; j < i; j++) {
            assert_true(hash_of(facts[i / n], facts[i % n]) != hash_of(facts[j / n], facts[j % n]));
        }
    }
}

static void test_addresses_and_what_shortcuts_add_do_not(void **state) {
    (void)state;
    const uint8_t here[100] = {7};
    const uint8_t there[100] = {7};
    struct sim_fact plain = {.ptr = here, .len = 100};
    struct sim_fact marked = {
        .ptr = there, .len = 100, .digest = sim_fact_digest(there, 100), .more = 5};
    assert_true(hash_of(plain, plain) == hash_of(marked, marked));
}

static void test_a_digest_covers_every_byte_and_the_length(void **state) {
    (void)state;
    uint8_t bytes[400] = {0};
    for (size_t len = 1; len <= sizeof bytes; len++) {
        uint64_t of_zeros = wg_digest_bytes(bytes, len, 0);
        assert_true(of_zeros != wg_digest_bytes(bytes, len - 1, 0));
        assert_true(of_zeros != wg_digest_bytes(bytes, len, 1));
        for (size_t at = 0; at < len; at++) {
            bytes[at] = (uint8_t)(1U << len % 8);
            assert_true(of_zeros != wg_digest_bytes(bytes, len, 0));
            bytes[at] = 0;
        }
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_field_of_a_fact_and_its_place_count),
        cmocka_unit_test(test_addresses_and_what_shortcuts_add_do_not),
        cmocka_unit_test(test_a_digest_covers_every_byte_and_the_length),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
