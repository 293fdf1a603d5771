/* Bytes as an approved state, as a stored history, and as a known failure. */
#include "fuzz/fuzz.h"

#include "sim/storage_checks/approved_file.h"
#include "sim/storage_checks/history_file.h"
#include "sim/storage_checks/mask.h"
#include "sim/kit/target/known_failures.h"

#include <stdlib.h>

/* A state survives its file, and the two halves of its rows can be compared and described. */
static void as_state(text_view text) {
    struct sim_approved approved, again = {0};
    struct sim_rowset halves[2] = {{0}};
    struct text file = {0};
    size_t line;
    if (sim_approved_parse(text, &approved, &line) == NULL) {
        sim_approved_write(&approved, &file);
        FUZZ_CHECK(sim_approved_parse(text_all(&file), &again, &line) != NULL ||
                   sim_rows_equal(&approved.rows, &again.rows));
        for (size_t i = 0; i < approved.rows.count; i++) {
            sim_rows_share(&halves[i % 2], approved.rows.items[i]);
        }
        struct sim_mask mask = sim_mask_new(NULL);
        struct sim_difference rest = sim_mask_learn(&mask, &halves[0], &halves[1], SIM_VARY_CLOCK);
        FUZZ_CHECK(sim_difference_count(&rest) <= approved.rows.count);
        sim_difference_describe(&rest, (struct sim_wording){"", NULL}, &file);
        sim_difference_done(&rest);
        sim_mask_done(&mask);
    }
    sim_rows_free(&halves[0]);
    sim_rows_free(&halves[1]);
    sim_approved_done(&approved);
    sim_approved_done(&again);
    text_free(&file);
}

static void as_history(struct text *text) {
    struct sim_history_file file = {.in = fmemopen(text->ptr, text->len, "r")};
    while (file.in != NULL && sim_history_next_line(&file) && sim_history_parse_line(&file)) {
        FUZZ_CHECK(file.current.partition >= 1 && file.current.record.position >= 1);
    }
    FUZZ_CHECK(file.in == NULL || feof(file.in) || file.error[0] != '\0');
    sim_history_close(&file);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct kit_known_failures known = {0};
    struct text text = {0};
    text_put(&text, (text_view){(const char *)data, size});
    FUZZ_CHECK(!kit_known_add(&known, text_terminate(&text)) || known.items[0].cases[0] != '\0');
    as_state((text_view){(const char *)data, size});
    as_history(&text);
    kit_known_done(&known);
    text_free(&text);
    return 0;
}
