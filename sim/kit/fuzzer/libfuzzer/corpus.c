/* See corpus.h. */
#include "sim/kit/fuzzer/libfuzzer/corpus.h"

#include "exporters/fuzz-hook/outage.h"
#include "sim/base/utf16.h"
#include "sim/exporter_host/stand_ins.h"
#include "sim/storage_checks/history_file.h"
#include "sim/kit/cases/baselines/history.h"
#include "sim/kit/fuzzer/libfuzzer/records.h"
#include "sim/os/files.h"
#include "waggle/codec/value_layout.h"
#include "sim/kit/target/target.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

enum { FLUSH_MS = 5000, RECORDS_OF_SEED = 4, FIRST_RECORDS = 64, MOST_KINDS = 400 };
enum { FULL_BATCH = 1100, MOST_SCANNED = 100000, LARGEST_RECORD = 64 << 10 };

struct wg_phrase kit_life_file_name(const char *prefix, text_view bytes) {
    return wg_phrase("%s-%08" PRIx32 ".life", prefix,
                     (uint32_t)wg_hash_bytes(bytes.ptr, bytes.len, 0));
}

char *kit_store_life(const char *folder, const char *prefix, const struct kit_life *life,
                     uint32_t replays) {
    struct text text = {0};
    kit_life_write_replayed(life, replays, &text);
    char *path = cli_text("%s/%s", folder, kit_life_file_name(prefix, text_all(&text)).text);
    bool is_there = access(path, F_OK) == 0 ||
                    (cli_make_folders(folder) && cli_create_file(path, text.ptr, text.len));
    text_free(&text);
    if (!is_there) {
        free(path);
    }
    return is_there ? path : NULL;
}

/* --- seeds ------------------------------------------------------------------------------------ */

struct seeder {
    const struct kit_target *target;
    const char *folder;
    json_t *kinds;   /* the JSON of the first record of each */
    json_t *opening; /* that of the first records of a history */
    int error;
    bool is_set_up; /* the identity records of a fresh cluster have passed */
    json_t *usual;  /* the first record after them, or NULL */
};

static void store(struct seeder *seeder, const struct kit_life *life) {
    char *path = kit_store_life(seeder->folder, KIT_SEED_PREFIX, life, 1);
    seeder->error = path == NULL ? errno : seeder->error;
    free(path);
}

static struct kit_life_step record_step(const json_t *line) {
    return (struct kit_life_step){KIT_LIFE_RECORD, .json = text_of(json_string_value(line))};
}

/* Takes `record` over. */
static json_t *line_of(json_t *record) {
    char *text = kit_life_line_of(record);
    json_t *line = text != NULL && strlen(text) <= LARGEST_RECORD ? json_string(text) : NULL;
    free(text);
    return line;
}

/* The user's variables and jobs are kinds of their own, as code looks for them by name. */
static struct wg_phrase kind_of(const struct wg_record *record, bool is_users) {
    static const char *const fields[] = {"bpmnElementType", "name", "type"};
    struct wg_phrase kind =
        wg_phrase("%u %u %u", record->record_type, record->value_type, record->intent);
    struct wg_draft draft;
    wg_draft_init(&draft, wg_traits_of_writer(record->broker_version)->protocol,
                  record->value_type);
    bool is_valid = wg_draft_take(&draft, record->value);
    for (uint32_t i = 0; is_valid && i < (is_users ? KIT_COUNT(fields) : 1); i++) {
        struct wg_bytes text = wg_draft_text(&draft, fields[i]);
        wg_phrase_add(&kind, " %" PRIx64, wg_hash_bytes(text.ptr, text.len, 0));
    }
    return kind;
}

static void note_record(struct seeder *seeder, const struct wg_record *record, bool is_users) {
    seeder->is_set_up |= record->value_type == WG_VT_DEPLOYMENT;
    if (!sim_filter_takes(&seeder->target->traits.filter, record->record_type,
                          record->value_type)) {
        return;
    }
    struct wg_phrase kind = kind_of(record, is_users);
    bool is_new = json_object_get(seeder->kinds, kind.text) == NULL &&
                  json_object_size(seeder->kinds) < MOST_KINDS;
    bool is_early = json_array_size(seeder->opening) < FIRST_RECORDS;
    bool is_usual = seeder->is_set_up && seeder->usual == NULL;
    json_t *line = is_new || is_early || is_usual ? line_of(kit_life_json_of(record)) : NULL;
    seeder->usual = is_usual ? json_incref(line) : seeder->usual;
    json_object_set(seeder->kinds, kind.text, is_new ? line : NULL);
    json_array_append(seeder->opening, is_early ? line : NULL);
    json_decref(line);
}

static void note_simulated(void *ctx, const struct wg_record *record, wg_partition_id partition) {
    struct seeder *seeder = ctx;
    (void)partition;
    note_record(seeder, record, seeder->target->workload != NULL);
}

static void read_history(struct seeder *seeder, const char *path) {
    struct sim_history_file file = {.in = sim_utf8_open(path)};
    seeder->is_set_up = true;
    while (file.in != NULL && file.count < MOST_SCANNED && sim_history_next_line(&file) &&
           sim_history_parse_line(&file)) {
        note_record(seeder, &file.current.record, true);
    }
    if (file.in != NULL) {
        sim_history_close(&file);
    }
}

static void add_scenario_records(struct seeder *seeder) {
    const struct sim_scenario *source = seeder->target->source;
    for (uint32_t i = 0; i < source->stand_in_count && i < MOST_KINDS; i++) {
        const struct sim_stand_in *given = &source->stand_ins[i];
        json_t *record = kit_life_json_of(&given->record);
        kit_life_note_edit(record, NULL);
        if (!given->has_timestamp) {
            json_object_del(record, "timestamp");
        }
        json_object_set_new(seeder->kinds, wg_phrase("records[%u]", i).text, line_of(record));
    }
}

static void store_kinds(struct seeder *seeder) {
    struct kit_life life = {.count = 0};
    size_t left = json_object_size(seeder->kinds);
    const char *kind;
    json_t *line;
    json_object_foreach(seeder->kinds, kind, line) {
        kit_life_add(&life, record_step(line));
        if (--left == 0 || life.count == RECORDS_OF_SEED) {
            kit_life_add(&life, (struct kit_life_step){KIT_LIFE_WAIT, .count = FLUSH_MS});
            store(seeder, &life);
            life.count = 0;
        }
    }
}

static struct kit_life_step usual_step(const struct seeder *seeder) {
    return record_step(seeder->usual != NULL ? seeder->usual : json_array_get(seeder->opening, 0));
}

/* Each failure while it opens, flushes and closes; and a full batch. */
static void store_failures(struct seeder *seeder) {
    struct kit_life_step record = usual_step(seeder);
    struct kit_life_step wait = {KIT_LIFE_WAIT, .count = FLUSH_MS},
                         again = {.verb = KIT_LIFE_REWIND};
    for (uint32_t kind = 0; kind < WG_OUTAGE_KINDS; kind++) {
        struct kit_life_step once = {KIT_LIFE_FAIL, kind, .count = 1};
        struct kit_life_step lasting = {KIT_LIFE_FAIL, kind, .count = 12};
        store(seeder, &(struct kit_life){{once, record, wait, again, wait}, 5});
        store(seeder, &(struct kit_life){{wait, once, record, wait, wait}, 5});
        store(seeder, &(struct kit_life){{wait, lasting, record, {.verb = KIT_LIFE_RESTART}}, 4});
    }
    struct kit_life_step batch = {KIT_LIFE_REPEAT, .count = FULL_BATCH};
    struct kit_life_step outage = {KIT_LIFE_FAIL, WG_OUTAGE_DOWN, .count = 3};
    if (!seeder->target->log_only) {
        store(seeder, &(struct kit_life){{wait, outage, record, batch, wait, wait}, 6});
    }
}

/* Each of the first allocations of a new instance, and of an open one. */
static void store_failed_allocations(struct seeder *seeder) {
    enum { FIRST_ALLOCATIONS = 4 };
    struct kit_life_step record = usual_step(seeder), wait = {KIT_LIFE_WAIT, .count = FLUSH_MS};
    for (uint32_t spared = 0; spared < FIRST_ALLOCATIONS; spared++) {
        struct kit_life_step once = {KIT_LIFE_FAIL, KIT_FAILS_MEMORY, spared, .count = 1};
        store(seeder, &(struct kit_life){{once, record, wait}, 3});
        store(seeder, &(struct kit_life){{wait, once, record, wait, wait}, 5});
    }
}

static void store_openings(struct seeder *seeder) {
    struct kit_life life = {.count = 0};
    for (size_t i = 0, count = json_array_size(seeder->opening); i < count; i++) {
        kit_life_add(&life, record_step(json_array_get(seeder->opening, i)));
        if (i + 1 == count || (seeder->target->log_only && (i & (i + 1)) == 0)) {
            store(seeder, &life);
        }
    }
}

bool kit_seed_corpus(const struct kit_command *command, const char *folder) {
    const struct kit_target *target = &command->target;
    struct seeder seeder = {target, folder, json_object(), json_array(), 0, false, NULL};
    seeder.error = cli_make_folders(folder) ? 0 : errno;
    add_scenario_records(&seeder);
    if (target->history != NULL) {
        read_history(&seeder, target->history);
    }
    bool has_history = kit_visit_simulated_history(command, note_simulated, &seeder);
    if (!target->log_only) {
        store_kinds(&seeder);
    }
    if (json_array_size(seeder.opening) > 0) {
        store_failures(&seeder);
        store_failed_allocations(&seeder);
        store_openings(&seeder);
    }
    json_decref(seeder.kinds);
    json_decref(seeder.opening);
    json_decref(seeder.usual);
    if (seeder.error != 0) {
        cli_usage_error("cannot write to %s: %s", folder, strerror(seeder.error));
    }
    return has_history && seeder.error == 0;
}
