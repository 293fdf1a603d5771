/* Bytes as the file of `replay --choices`: it is rejected with a line number, or every choice is
 * within its bound, and the recording of that replay gives the same choices again. */
#include "fuzz/memory_file.h"

#include "sim/world/kernel/choice.h"

#include <string.h>

enum { ENTITIES = 2, DRAWS = 4, CHOICES = SIM_CONCERN_FAULT * ENTITIES * DRAWS };

static void draw_all(struct sim_choices *choices, uint32_t values[CHOICES]) {
    static const uint32_t bounds[DRAWS] = {2, 1000, UINT32_MAX, 7};
    for (int concern = SIM_CONCERN_SCHEDULE; concern <= SIM_CONCERN_FAULT; concern++) {
        for (uint64_t entity = 0; entity < ENTITIES; entity++) {
            struct sim_stream stream;
            sim_stream_init(&stream, choices, (enum sim_concern)concern, entity);
            for (size_t i = 0; i < DRAWS; i++, values++) {
                *values = sim_choose(&stream, 1, bounds[i]);
                FUZZ_CHECK(*values < bounds[i]);
            }
        }
    }
}

static void check_replay(struct sim_choices *first, const char *path) {
    uint32_t values[CHOICES], values_again[CHOICES];
    char message[128];
    sim_choices_record(first);
    draw_all(first, values);
    FUZZ_CHECK(sim_choices_missing(first) <= CHOICES && sim_choices_save(first, NULL, path));
    struct sim_choices *again = sim_choices_new(2);
    FUZZ_CHECK(sim_choices_load(again, path, message, sizeof message));
    draw_all(again, values_again);
    FUZZ_CHECK(sim_choices_missing(again) == 0 && memcmp(values, values_again, sizeof values) == 0);
    sim_choices_free(again);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct memory_file file = memory_file_of(data, size);
    struct sim_choices *choices = sim_choices_new(1);
    char message[128] = "";
    if (sim_choices_load(choices, file.path, message, sizeof message)) {
        check_replay(choices, file.path);
    } else {
        size_t len = strlen(file.path);
        FUZZ_CHECK(strncmp(message, file.path, len) == 0 && message[len] == ':');
        unsigned long line = strtoul(message + len + 1, NULL, 10);
        FUZZ_CHECK(line >= 1 && line <= size);
    }
    sim_choices_free(choices);
    close(file.fd);
    return 0;
}
