/* Builds one card from its shards (merge.h). */
#include "sim/kit/card/shards/merge.h"

#include "sim/kit/findings/cause.h"
#include "sim/kit/card/known_cases.h"
#include "sim/kit/summary/output.h"
#include "sim/kit/card/shards/stored_case.h"
#include "sim/kit/target/work_json.h"

#include <stdlib.h>

struct part {
    struct kit_case_result result, unshrunk; /* the second only if it has failed */
    const char *first;              /* the earlier case with the same cause in its shard, or NULL */
    const struct cli_shard_dir *shard;
};

struct merge {
    struct kit_test test;
    struct sim_exporter_options exporter;
    struct part *parts; /* in the order of the card */
    size_t count, capacity;
    bool is_whole;
};

static bool flag(const json_t *object, const char *key) {
    return json_is_true(json_object_get(object, key));
}

/* --- the card as a whole ---------------------------------------------------------------------- */

static bool read_settings(struct merge *merge, json_t *settings) {
    struct kit_card *card = &merge->test.card;
    struct kit_command *command = merge->test.command;
    const char *name;
    json_int_t seed;
    if (json_unpack(settings, "{ss ss ss ss sI}", "id", &card->naming.id, "name", &name, "extent",
                    &card->extent, "zeebe_version", &card->zeebe_version, "seed", &seed) != 0) {
        return false;
    }
    snprintf(card->naming.name, sizeof card->naming.name, "%s", name);
    const char *package = json_string_value(json_object_get(settings, "package"));
    snprintf(card->naming.package, sizeof card->naming.package, "%s",
             package != NULL ? package : name);
    card->seed = (uint64_t)seed;
    card->skip = json_string_value(json_object_get(settings, "skip"));
    card->is_scenario = card->naming.is_scenario = flag(settings, "is_scenario");
    card->has_state = flag(settings, "has_state");
    card->is_exhaustive = flag(settings, "is_exhaustive");
    command->requires_complete |= flag(settings, "requires_complete");
    command->fails_on_warning |= flag(settings, "fails_on_warning");
    card->requirements = kit_command_requirements(command);
    command->requires_handlers = flag(settings, "requires_handlers");
    merge->exporter.isolated = flag(settings, "is_isolated");
    return true;
}

static bool read_known_failures(struct kit_known_failures *known, const json_t *list) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *given;
        json_t *messages;
        if (json_unpack(json_array_get(list, i), "[so]", &given, &messages) != 0 ||
            (i == known->count && !kit_known_add(known, given))) {
            return false;
        }
        json_object_update_missing(known->items[i].messages, messages);
    }
    return true;
}

static void keep_first(char **kept, const json_t *value) {
    if (*kept == NULL && json_is_string(value)) {
        *kept = sim_must_copy(json_string_value(value));
    }
}

static bool read_observations(struct merge *merge, json_t *seen) {
    struct kit_card *card = &merge->test.card;
    const char *left_out;
    json_int_t variants;
    json_t *unvaried;
    if (json_unpack(seen, "{ss sI so}", "left_out", &left_out, "variants_tried", &variants,
                    "unvaried", &unvaried) != 0) {
        return false;
    }
    merge->is_whole &= flag(seen, "is_whole");
    card->steady_sees_sink |= flag(seen, "sees_sink");
    card->has_reduced_load |= flag(seen, "reduced_load");
    card->is_enumerated |= flag(seen, "is_enumerated");
    keep_first(&card->unchecked_sink, json_object_get(seen, "unchecked_sink"));
    if (card->steady_latency_ns == 0) {
        card->steady_latency_ns = json_integer_value(json_object_get(seen, "steady_latency_ns"));
    }
    keep_first(&card->sink_model, json_object_get(seen, "sink_model"));
    if (strncmp(left_out, ", ", 2) == 0 && strlen(left_out) > card->left_out.len) {
        card->left_out.len = 0;
        text_add(&card->left_out, left_out);
    }
    if ((size_t)variants >= card->variants_tried) {
        card->variants_tried = (size_t)variants;
        json_decref(card->unvaried);
        card->unvaried = json_is_array(unvaried) ? json_incref(unvaried) : NULL;
    }
    return read_known_failures(&merge->test.command->known, json_object_get(seen, "known"));
}

/* --- its cases -------------------------------------------------------------------------------- */

static void part_done(struct part *part) {
    kit_result_done(&part->result);
    kit_result_done(&part->unshrunk);
}

static int severity(const struct kit_case_result *result) {
    return result->verdict == WG_FAILED       ? 4
           : result->verdict == WG_ERROR      ? 3
           : kit_result_is_not_tested(result) ? 2
                                              : result->verdict == WG_SKIPPED;
}

/* Of a case that several shards have run, the worst result counts. */
static void add_part(struct merge *merge, struct part new) {
    size_t at = 0;
    for (size_t i = 0; i < merge->count; i++) {
        struct part *old = &merge->parts[i];
        if (strcmp(old->result.name, new.result.name) == 0) {
            bool is_worse = severity(&new.result) > severity(&old->result);
            new.result.place = old->result.place;
            part_done(is_worse ? old : &new);
            *old = is_worse ? new : *old;
            return;
        }
        at += old->result.place <= new.result.place;
    }
    merge->parts = sim_must_grow(merge->parts, &merge->capacity, merge->count + 1, sizeof new);
    memmove(&merge->parts[at + 1], &merge->parts[at], (merge->count++ - at) * sizeof new);
    merge->parts[at] = new;
}

static bool read_case(struct merge *merge, const struct cli_shard_dir *shard, json_t *stored) {
    struct part part = {.shard = shard};
    const char *unused;
    bool good = kit_case_load(stored, &part.result, &part.first);
    if (good && part.result.verdict == WG_FAILED) {
        stored = json_object_get(json_object_get(shard->plan, "unshrunk"), part.result.name);
        good = kit_case_load(stored, &part.unshrunk, &unused) && part.unshrunk.verdict == WG_FAILED;
    }
    if (good) {
        add_part(merge, part);
    } else {
        part_done(&part);
    }
    return good;
}

static bool read_shard(struct merge *merge, const struct cli_shard_dir *shard) {
    const json_t *file = shard->plan, *cases = json_object_get(file, "cases");
    const char *damaged =
        !read_settings(merge, json_object_get(file, "settings"))           ? "settings"
        : !read_observations(merge, json_object_get(file, "observations")) ? "observations"
        : !kit_coverage_add(&merge->test.command->coverage, json_object_get(file, "coverage"))
            ? "coverage"
            : NULL;
    for (size_t i = 0; damaged == NULL && i < json_array_size(cases); i++) {
        damaged = read_case(merge, shard, json_array_get(cases, i)) ? NULL : "cases";
    }
    kit_work_add(merge->test.card.work, json_object_get(file, "work"));
    if (damaged != NULL) {
        cli_usage_error("%s/" KIT_SHARD_FILE ": `%s` is damaged", shard->path, damaged);
    }
    return damaged == NULL;
}

static void move_result(struct kit_case_result *to, struct kit_case_result *from,
                        const struct part *part) {
    kit_result_done(to);
    *to = *from;
    *from = (struct kit_case_result){0};
    if (to->verdict == WG_FAILED) {
        kit_read_steps(part->shard->path, to);
    }
}

/* As on an unsharded card, only the first case of a finding shows its shrunk run. */
static void add_failure(const struct kit_card *card, struct kit_case_result *result,
                        struct part *part) {
    move_result(result, &part->unshrunk, part);
    if (kit_join_group(card, result, result->cause.inputs) ||
        kit_join_group(card, result, part->result.cause.inputs)) {
        return;
    }
    move_result(result, &part->result, part);
    for (const struct kit_case_result *each = card->results; part->first != NULL && each < result;
         each++) {
        if (strcmp(each->name, part->first) == 0 && each->verdict == WG_FAILED) {
            result->cause.first = each->cause.first != NULL ? each->cause.first : each;
        }
    }
}

static bool add_case(struct kit_test *test, struct part *part) {
    struct kit_card *card = &test->card;
    struct kit_case_result *result = &card->results[card->count++];
    if (part->result.verdict == WG_FAILED) {
        add_failure(card, result, part);
    } else {
        move_result(result, &part->result, part);
    }
    card->points += result->points;
    card->tried += result->tried;
    if (!kit_merged_folder_add(test->command, part->shard->path, result)) {
        return false;
    }
    kit_output_case(test->command, card, result, true);
    return true;
}

static int merge_shards(struct merge *merge, const struct cli_shards *shards, char page[PATH_MAX]) {
    struct kit_test *test = &merge->test;
    for (uint32_t i = 0; i < shards->count; i++) {
        if (!read_shard(merge, &shards->dirs[i])) {
            return CLI_USAGE;
        }
    }
    if (!kit_merged_folder_make(test->command, shards)) {
        return CLI_USAGE;
    }
    kit_command_path(test->command, KIT_CARD_FILE, page);
    test->card.results = sim_must_zeros((merge->count + 1) * sizeof *test->card.results);
    kit_output_unchecked_sink(test->command, &test->card);
    for (size_t i = 0; i < merge->count; i++) {
        if (!add_case(test, &merge->parts[i])) {
            return CLI_INTERNAL;
        }
    }
    kit_known_review(test, merge->is_whole);
    return kit_test_report(test);
}

int kit_merge_card(struct kit_command *command, const struct cli_shards *shards) {
    char page[PATH_MAX];
    struct merge merge = {.test.command = command,
                          .test.page = command->html != NULL ? command->html : page,
                          .test.card = {.html = command->html,
                                        .coverage = &command->coverage,
                                        .known = &command->known},
                          .is_whole = true};
    merge.test.card.work = sim_must(json_object());
    command->target.exporter = &merge.exporter;
    int status = merge_shards(&merge, shards, page);
    command->target.exporter = NULL;
    for (size_t i = 0; i < merge.count; i++) {
        part_done(&merge.parts[i]);
    }
    free(merge.parts);
    kit_card_done(&merge.test.card);
    kit_coverage_done(&command->coverage);
    kit_known_done(&command->known);
    return status;
}
