/* Seeded recordings of responses: a truncated one gives the entries that it has in full, with
 * their secrets restored, and damaged ones satisfy the fuzz target. */
#include "sim/exporter_host/isolation/plugin_tape.h"
#include "tests/unit/world/seeded_damage.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#define SECRET "dummy-password"
enum { ENTRIES = 8 };

struct entry {
    enum sim_tape_kind kind;
    char text[80];
    off_t end; /* in the file */
};

static struct sim_plugin_tape *open_tape(const struct memory_file *file, bool replays,
                                         const struct sim_secrets *secrets) {
    char message[128];
    struct sim_plugin_tape *tape =
        sim_plugin_tape_new(file->path, replays, 1, message, sizeof message);
    assert_non_null(tape);
    sim_plugin_tape_set_secrets(tape, secrets);
    return tape;
}

static void record(const struct memory_file *file, const struct sim_secrets *secrets,
                   struct entry entries[ENTRIES]) {
    static const char *const pieces[] = {"", "", "{\"ok\":true}\n", SECRET, "\xff\x01"};
    struct sim_plugin_tape *tape = open_tape(file, false, secrets);
    for (struct entry *entry = entries; entry < entries + ENTRIES; entry++) {
        const char *first = pieces[draw(5)], *second = pieces[draw(5)];
        entry->kind = (enum sim_tape_kind)draw(SIM_TAPE_ABANDONED_REQUEST + 1);
        snprintf(entry->text, sizeof entry->text, "%s%s", first, second);
        sim_plugin_tape_put(tape, entry->kind, entry->text, strlen(entry->text));
        sim_plugin_tape_flush(tape);
        entry->end = lseek(file->fd, 0, SEEK_END);
    }
    sim_plugin_tape_free(tape);
}

static void expect_entries(const struct memory_file *file, const struct sim_secrets *secrets,
                           const struct entry entries[ENTRIES], off_t size) {
    enum sim_tape_kind kind;
    const uint8_t *bytes;
    size_t len;
    assert_int_equal(ftruncate(file->fd, size), 0);
    struct sim_plugin_tape *tape = open_tape(file, true, secrets);
    for (size_t i = 0; i < ENTRIES && entries[i].end <= size; i++) {
        assert_true(sim_plugin_tape_take(tape, &kind, &bytes, &len));
        assert_int_equal(kind, entries[i].kind);
        assert_int_equal(len, strlen(entries[i].text));
        assert_memory_equal(bytes, entries[i].text, len);
    }
    assert_false(sim_plugin_tape_take(tape, &kind, &bytes, &len));
    sim_plugin_tape_free(tape);
}

static void recordings_replay_and_survive_damage(void **unused) {
    (void)unused;
    struct sim_secrets *secrets = sim_secrets_new();
    sim_secrets_add(secrets, "PASSWORD", SECRET, strlen(SECRET), false);
    for (int i = 0; i < 100; i++) {
        struct memory_file file = memory_file_of("", 0);
        struct entry entries[ENTRIES];
        record(&file, secrets, entries);
        feed_damaged(&file);
        for (off_t size = entries[ENTRIES - 1].end; size >= entries[0].end; size -= 1 + draw(20)) {
            expect_entries(&file, secrets, entries, size);
        }
        close(file.fd);
    }
    sim_secrets_free(secrets);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(recordings_replay_and_survive_damage)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
