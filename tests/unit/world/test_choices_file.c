/* Seeded recordings of choices: each replays exactly, and damaged ones satisfy the fuzz target. */
#include "sim/world/kernel/choice.h"
#include "tests/unit/world/seeded_damage.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

enum { STREAMS = 4, STEPS = 30 };

/* The plan decides which stream draws below which bound. Returns a hash of the choices. */
static uint64_t play(struct sim_choices *choices, uint64_t plan) {
    struct sim_stream streams[STREAMS];
    uint64_t hash = 0;
    for (uint64_t i = 0; i < STREAMS; i++) {
        uint64_t concern = 1 + wg_hash_mix(plan, i) % SIM_CONCERN_FAULT;
        sim_stream_init(&streams[i], choices, (enum sim_concern)concern, i == 3 ? UINT64_MAX : i);
    }
    for (uint32_t i = 0; i < STEPS; i++) {
        uint64_t step = wg_hash_mix(plan, STREAMS + i);
        uint32_t bound = (uint32_t)(step >> 32) >> step % 31 | 1;
        hash = wg_hash_mix(hash, sim_choose(&streams[step % STREAMS], i, bound));
    }
    return hash;
}

static void recordings_replay_and_survive_damage(void **unused) {
    (void)unused;
    for (uint64_t seed = 1; seed <= 100; seed++) {
        struct memory_file file = memory_file_of("", 0);
        struct sim_choices *run = sim_choices_new(seed), *replay = sim_choices_new(0);
        char message[128];
        sim_choices_record(run);
        uint64_t hash = play(run, seed);
        assert_true(sim_choices_save(run, "# a comment\n", file.path));
        assert_true(sim_choices_load(replay, file.path, message, sizeof message));
        assert_int_equal(play(replay, seed), hash);
        assert_int_equal(sim_choices_missing(replay), 0);
        feed_damaged(&file);
        sim_choices_free(run);
        sim_choices_free(replay);
        close(file.fd);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(recordings_replay_and_survive_damage)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
