/* Writes, reads and compares the files of a card's shards (shard.h). */
#include "sim/kit/card/shards/shard.h"

#include "reports/result_json.h"
#include "sim/base/version.h"
#include "sim/kit/findings/evidence.h"
#include "sim/kit/findings/cause.h"
#include "sim/kit/card/known_cases.h"
#include "sim/kit/card/shards/stored_case.h"
#include "sim/os/files.h"
#include "sim/os/own_files.h"
#include "sim/sweep/fingerprint.h"
#include "waggle/base/hash.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>

#define SCHEMA "waggle.card-shard/1"

bool kit_shard_has(const struct kit_command *command, uint32_t index) {
    return command->shard.count == 0 || index % command->shard.count + 1 == command->shard.number;
}

/* --- what all shards must share --------------------------------------------------------------- */

static json_t *hex(uint64_t value) { return json_sprintf("%016" PRIx64, value); }

/* A file counts by its contents, because jobs may have their checkouts in different places. */
static uint64_t add_word(uint64_t hash, const struct kit_command *command, const char *word) {
    struct stat info;
    bool is_file = stat(word, &info) == 0 && S_ISREG(info.st_mode);
    return wg_hash_mix(hash, is_file ? cli_fingerprint_file(word)
                                     : cli_fingerprint_text(command->target.source->secrets, word));
}

static json_t *options_of(const struct kit_command *command) {
    json_t *hashes = sim_must(json_object()), *values;
    const char *name;
    json_object_foreach(command->deciding_options, name, values) {
        uint64_t hash = 0;
        for (size_t i = 0; i < json_array_size(values); i++) {
            hash = add_word(hash, command, json_string_value(json_array_get(values, i)));
        }
        json_object_set_new(hashes, name, hex(hash));
    }
    return hashes;
}

static uint64_t fingerprint_of_target(const struct kit_command *command) {
    uint64_t hash = cli_fingerprint_files(command->target.source);
    bool is_class_path =
        kit_target_is_jar(&command->target) && !kit_target_is_scenario(&command->given);
    for (uint32_t i = 0; i < command->given.count && !is_class_path; i++) {
        hash = add_word(hash, command, command->given.words[i]);
    }
    return hash;
}

/* --- writing ---------------------------------------------------------------------------------- */

static bool write_file(const struct kit_test *test) {
    char path[PATH_MAX];
    kit_command_path(test->command, KIT_SHARD_FILE, path);
    char *text = sim_must(json_dumps(test->shard, JSON_COMPACT));
    bool is_written = sim_own_replace(path, text, strlen(text));
    if (!is_written) {
        fprintf(stderr, "waggle: cannot write %s: %s\n", path, strerror(errno));
    }
    free(text);
    return is_written;
}

bool kit_shard_begin(struct kit_test *test, uint64_t scenarios) {
    const struct kit_command *command = test->command;
    if (command->shard.count == 0) {
        return true;
    }
    test->shard = sim_must(
        json_pack("{ss ss so s[II] so so so s{}}", "schema", SCHEMA, "version", CLI_VERSION,
                  "build", hex(cli_fingerprint_build()), "shard", (json_int_t)command->shard.number,
                  (json_int_t)command->shard.count, "options", options_of(command), "target",
                  hex(fingerprint_of_target(command)), "scenarios", hex(scenarios), "unshrunk"));
    return write_file(test);
}

void kit_shard_note_failure(struct kit_test *test, const struct kit_case_result *result) {
    if (test->shard == NULL) {
        return;
    }
    struct kit_case_result copy = *result;
    copy.happened = sim_must_copy(result->happened);
    copy.message = sim_must_copy(result->message);
    copy.notices = (struct wg_notices){0};
    copy.failure = sim_must_copy(result->failure);
    copy.repetition = (struct wg_run_result){0};
    kit_describe_cause(test->command, &copy);
    kit_result_explain(&copy, &test->card, test->command);
    json_object_set_new(json_object_get(test->shard, "unshrunk"), result->name,
                        kit_case_store(&copy));
    copy.job = (struct cli_job){0};
    kit_result_done(&copy);
}

static json_t *known_failures_of(const struct kit_known_failures *known) {
    json_t *list = sim_must(json_array());
    for (size_t i = 0; i < known->count; i++) {
        const struct kit_known_failure *each = &known->items[i];
        char *given = cli_text("%s because %s", each->entry, each->reason);
        json_array_append_new(list, json_pack("[oO]", wg_json_text(given), each->messages));
        free(given);
    }
    return list;
}

static json_t *settings_of(const struct kit_test *test) {
    const struct kit_card *card = &test->card;
    return json_pack(
        "{so ss so ss so ss sI sb sb sb sb sb sb sb}", "package",
        wg_json_text(card->naming.package), "id", card->naming.id, "name",
        wg_json_text(card->naming.name), "extent", card->extent, "skip", wg_json_text(card->skip),
        "zeebe_version", card->zeebe_version, "seed", (json_int_t)card->seed, "is_scenario",
        card->is_scenario, "has_state", card->has_state, "is_exhaustive", card->is_exhaustive,
        "is_isolated", test->command->target.exporter->isolated != 0, "requires_complete",
        card->requirements.is_complete, "fails_on_warning", card->requirements.has_no_warning,
        "requires_handlers", test->command->requires_handlers);
}

static json_t *observations_of(struct kit_test *test) {
    struct kit_card *card = &test->card;
    return json_pack("{sb sb sb so so ss sI sO? so sb sI}", "is_whole", kit_known_is_whole(test),
                     "sees_sink", card->steady_sees_sink, "is_enumerated", card->is_enumerated,
                     "unchecked_sink", wg_json_text(card->unchecked_sink), "sink_model",
                     wg_json_text(card->sink_model), "left_out", text_terminate(&card->left_out),
                     "variants_tried", (json_int_t)card->variants_tried, "unvaried",
                     card->unvaried, "known", known_failures_of(card->known), "reduced_load",
                     card->has_reduced_load, "steady_latency_ns",
                     (json_int_t)card->steady_latency_ns);
}

bool kit_shard_end(struct kit_test *test) {
    if (test->shard == NULL || test->card.is_interrupted) {
        return true;
    }
    json_t *cases = sim_must(json_array());
    for (uint32_t i = 0; i < test->card.count; i++) {
        json_array_append_new(cases, kit_case_store(&test->card.results[i]));
    }
    json_object_set_new(test->shard, "settings", sim_must(settings_of(test)));
    json_object_set_new(test->shard, "observations", sim_must(observations_of(test)));
    json_object_set_new(test->shard, "coverage", kit_coverage_store(test->card.coverage));
    json_object_set(test->shard, "work", test->card.work);
    json_object_set_new(test->shard, "cases", cases);
    return write_file(test);
}

/* --- reading ---------------------------------------------------------------------------------- */

static const char *flaw_of(json_t *shard) {
    const char *schema, *version;
    json_int_t number, count;
    if (json_unpack(shard, "{ss ss s[II!] s{}}", "schema", &schema, "version", &version, "shard",
                    &number, &count, "options") != 0 ||
        strcmp(schema, SCHEMA) != 0 || number < 1 || number > count) {
        return "does not have the schema " SCHEMA;
    }
    return json_is_array(json_object_get(shard, "cases"))
               ? NULL
               : "this shard is unfinished; run it again";
}

static json_t *read_shard(const char *folder) {
    char *path = cli_text("%s/" KIT_SHARD_FILE, folder);
    json_error_t error;
    json_t *shard = json_load_file(path, JSON_REJECT_DUPLICATES, &error);
    const char *flaw = shard == NULL ? error.text : flaw_of(shard);
    if (flaw != NULL) {
        cli_usage_error("%s: %s", path, flaw);
        json_decref(shard);
        shard = NULL;
    }
    free(path);
    return shard;
}

static bool differ(const json_t *a, const json_t *b, const char *key) {
    return !json_equal(json_object_get(a, key), json_object_get(b, key));
}

/* An option of `a` that `b` lacks, or has with another value; or NULL. */
static const char *other_option(const json_t *a, const json_t *b) {
    json_t *options = json_object_get(a, "options"), *value;
    const char *name;
    json_object_foreach(options, name, value) {
        if (differ(options, json_object_get(b, "options"), name)) {
            return name;
        }
    }
    return NULL;
}

static char *difference(const json_t *a, const json_t *b) {
    const char *option = other_option(a, b) != NULL ? other_option(a, b) : other_option(b, a);
    if (differ(a, b, "version") || differ(a, b, "build")) {
        return cli_text("another build of waggle (%s)",
                        json_string_value(json_object_get(b, "version")));
    }
    return option != NULL              ? cli_text("they differ in --%s", option)
           : differ(a, b, "target")    ? cli_text("another target, or different exporter code")
           : differ(a, b, "scenarios") ? cli_text("different files for --scenario")
                                       : NULL;
}

const struct cli_shard_format kit_shard_format = {KIT_SHARD_FILE, "card", read_shard, difference};
