/* Edits and decisions. The reader is asked first: a candidate that is invalid, means the same as
 * the best, or was run before, costs no run. */
#include "sim/sweep/shrink/search.h"

#include "reports/findings/evidence.h"
#include "reports/findings/traits.h"
#include "sim/base/memory.h"
#include "sim/scenario/scenario_load.h"
#include "reports/findings/failure.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

struct shrink_node *shrink_part(const struct shrink_search *search, const char *key) {
    return shrink_child(&search->root, key);
}

static void remember(struct shrink_search *search, struct shrink_node *node) {
    if (search->edit_count == search->edit_room) {
        search->edit_room = 2 * search->edit_room + 16;
        search->edits =
            sim_must(realloc(search->edits, search->edit_room * sizeof *search->edits));
    }
    search->edits[search->edit_count++] =
        (struct shrink_edit){node, node->quantity.value, node->struck, NULL};
}

void shrink_strike(struct shrink_search *search, struct shrink_node *node) {
    if (shrink_is_there(node)) {
        remember(search, node);
        node->struck = true;
    }
}

void shrink_set(struct shrink_search *search, struct shrink_node *node, int64_t value) {
    if (node != NULL && (node->struck || node->quantity.value != value)) {
        remember(search, node);
        node->quantity.value = value;
        node->struck = false;
    }
}

void shrink_set_text(struct shrink_search *search, struct shrink_node *node, const char *text) {
    remember(search, node);
    search->edits[search->edit_count - 1].old_text = node->text;
    node->text = shrink_quoted(text);
}

static bool misses_a_target(const struct wg_run_result *run) {
    for (uint32_t i = 0; i < run->violation_count; i++) {
        if (wg_violates(&run->violations[i], INVARIANT_FAULT_TARGET)) {
            return true;
        }
    }
    return false;
}

static bool is_new(struct shrink_search *search, const char *meaning, uint64_t seed) {
    char key[20];
    snprintf(key, sizeof key, "%" PRIx64, sim_scenario_seed(meaning, seed)); /* a hash of both */
    return json_object_get(search->in_vain, key) == NULL &&
           json_object_set_new(search->in_vain, key, json_true()) == 0;
}

static bool fails_with(struct shrink_search *search, const char *text,
                       const struct sim_scenario *scenario, uint64_t seed) {
    struct wg_run_result run = {0};
    search->stopped = !search->runner->run(search->runner->ctx, text, scenario, seed, &run);
    bool fails = !search->stopped && wg_same_symptom(search->failed, &run) &&
                 (!misses_a_target(&run) || misses_a_target(search->failed));
    if (fails) {
        search->seed = seed;
        search->failed_at = wg_failure_cause(&run)->at_ns;
        search->gains++;
        wg_run_result_done(&search->run);
        search->run = run;
    } else {
        wg_run_result_done(&run);
    }
    return fails;
}

static bool fails(struct shrink_search *search, const char *text,
                  const struct sim_scenario *scenario, const char *meaning) {
    if (search->meaning != NULL && strcmp(meaning, search->meaning) == 0) {
        return true;
    }
    for (uint32_t i = 0; i <= search->other_seeds && !search->stopped && !search->without_runs;
         i++) {
        uint64_t seed = i == 0 ? search->seed : i;
        if (is_new(search, meaning, seed) && fails_with(search, text, scenario, seed)) {
            return true;
        }
    }
    return false;
}

/* Makes the document as it is now the best, if it fails. */
static bool adopt(struct shrink_search *search) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    char *text = shrink_document_text(&search->root);
    char *meaning = NULL;
    if (sim_scenario_parse(search->runner->path, text, strlen(text), &scenario, &diagnostics) ==
        0) {
        meaning = shrink_dump(scenario);
    }
    bool good = meaning != NULL && fails(search, text, scenario, meaning);
    sim_scenario_free(good ? search->scenario : scenario);
    free(good ? search->meaning : meaning);
    if (good) {
        search->scenario = scenario;
        search->meaning = meaning;
    }
    sim_diagnostics_done(&diagnostics);
    free(text);
    return good;
}

static void take_back(const struct shrink_edit *edit) {
    edit->node->quantity.value = edit->old_value;
    edit->node->struck = edit->was_struck;
    if (edit->old_text != NULL) {
        free(edit->node->text);
        edit->node->text = edit->old_text;
    }
}

bool shrink_decide(struct shrink_search *search) {
    bool stay =
        search->edit_count > 0 && (!search->stopped || search->without_runs) && adopt(search);
    for (uint32_t i = search->edit_count; i > 0; i--) {
        if (stay) {
            free(search->edits[i - 1].old_text);
        } else {
            take_back(&search->edits[i - 1]);
        }
    }
    search->edit_count = 0;
    return stay;
}

bool shrink_begin(struct shrink_search *search, const struct sim_scenario *scenario) {
    if (search->in_vain == NULL) {
        search->in_vain = sim_must(json_object());
    }
    shrink_document_done(&search->root);
    if (!shrink_document_of(scenario, &search->root)) {
        return false;
    }
    shrink_strike(search, shrink_part(search, "question"));
    shrink_strike(search, shrink_part(search, "seeds"));
    return shrink_decide(search);
}

void shrink_search_done(struct shrink_search *search) {
    shrink_document_done(&search->root);
    sim_scenario_free(search->scenario);
    wg_run_result_done(&search->run);
    json_decref(search->in_vain);
    free(search->meaning);
    free(search->edits);
}
