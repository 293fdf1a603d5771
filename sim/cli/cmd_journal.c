/* `waggle journal dump|verify|import`: real segment files. dump and verify change nothing; import
 * writes a new journal from a zdb dump of any size, entry by entry. */
#include "reports/import/import_zdb.h"
#include "sim/cli/cli.h"
#include "sim/os/host_env.h"
#include "sim/zeebe/formats/journal_print.h"
#include "sim/zeebe/formats/journal_writer.h"
#include "sim/zeebe/formats/json_stream.h"
#include "waggle/base/bytes.h"
#include "waggle/codec/batch.h"
#include "waggle/codec/frame.h"
#include "waggle/seams/log_storage.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { KEY_BITS = 51, SEGMENT_BYTES = 1 << 20 };

struct arguments {
    const char *action, *first, *second;
    uint32_t extra;
    uint64_t partition, flushed, segment_bytes;
    bool entries, exact, has_flushed, quiet;
};

static const struct cli_option options[] = {
    {"partition", 0, "N", "Partition ID to print (default: derived from the first key)",
     .subcommands = "dump"},
    {"entries", 0, NULL, "Also print a line for each entry that has no records",
     .subcommands = "dump"},
    {"exact", 0, NULL, "Also print the fields that exporter JSON omits", .subcommands = "dump"},
    {"flushed", 0, "INDEX",
     "Last flushed index (default: read from the meta file, if there is one)"},
    {"segment-bytes", 0, "N", "Segment size in bytes (default: 1048576)", .subcommands = "import"},
    {"quiet", 0, NULL, "Print nothing if the journal is valid", .subcommands = "verify"},
};

static bool take_option(struct arguments *arguments, const char *name, const char *value) {
    if (strcmp(name, "entries") == 0) {
        arguments->entries = true;
        return true;
    }
    if (strcmp(name, "exact") == 0) {
        arguments->exact = true;
        return true;
    }
    if (strcmp(name, "quiet") == 0) {
        arguments->quiet = true;
        return true;
    }
    bool partition = strcmp(name, "partition") == 0;
    bool flushed = strcmp(name, "flushed") == 0;
    uint64_t *number = partition ? &arguments->partition
                       : flushed ? &arguments->flushed
                                 : &arguments->segment_bytes;
    uint64_t least = partition ? 1 : flushed ? 0 : 4096;
    uint64_t most = partition ? 8192 : flushed ? INT64_MAX : INT32_MAX;
    arguments->has_flushed = arguments->has_flushed || flushed;
    if (!cli_parse_count(value, most, number) || *number < least) {
        cli_usage_error("--%s must be a whole number from %" PRIu64 " to %" PRIu64, name, least,
                        most);
        return false;
    }
    return true;
}

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct arguments *arguments = ctx;
    if (option != NULL) {
        return take_option(arguments, option->name, value);
    }
    if (arguments->action == NULL) {
        arguments->action = value;
    } else if (arguments->first == NULL) {
        arguments->first = value;
    } else if (arguments->second == NULL) {
        arguments->second = value;
    } else {
        arguments->extra++;
    }
    return true;
}

/* --- dump and verify -------------------------------------------------------------------------- */

struct reading {
    struct cli_journal_print print;
    struct cli_journal_files files;
    FILE *findings; /* where they are printed, or NULL */
};

static struct wg_bytes content(void *ctx, uint32_t file, uint64_t offset, uint32_t len) {
    return cli_journal_content(&((struct reading *)ctx)->files, file, offset, len);
}

static void on_finding(void *ctx, const struct wg_verify_finding *finding) {
    struct reading *reading = ctx;
    if (!reading->files.failed) { /* an unread file would pass for an empty one */
        cli_journal_print_finding(&reading->files, finding, reading->findings);
    }
}

static void on_entry(void *ctx, const struct wg_verify_entry *entry) {
    struct reading *reading = ctx;
    cli_journal_print_entry(&reading->print, entry);
}

/* Whether such records have the keys of partition 1 on every partition. */
static bool is_distributed(uint8_t value_type) {
    return value_type == WG_VT_ROLE || value_type == WG_VT_TENANT ||
           value_type == WG_VT_AUTHORIZATION || value_type == WG_VT_DEPLOYMENT ||
           value_type == WG_VT_PROCESS;
}

/* The partition that the first of the journal's own keys belongs to. */
static void find_partition(void *ctx, const struct wg_verify_entry *entry) {
    struct reading *reading = ctx;
    uint32_t at = 0;
    while (entry->frame.kind == 0 && reading->print.partition == 0 && at < entry->frame.data_len) {
        struct wg_record record;
        uint32_t used;
        struct wg_bytes rest = wg_bytes_of(entry->bytes.ptr + entry->frame.data_offset + at,
                                           entry->frame.data_len - at);
        if (wg_log_entry_decode_record(rest, &record, &used) != WG_OK) {
            return;
        }
        if (record.key > 0 && !is_distributed(record.value_type)) {
            reading->print.partition = (wg_partition_id)((uint64_t)record.key >> KEY_BITS);
        }
        at += used;
    }
}

static bool open_reading(const struct arguments *arguments, struct reading *reading) {
    if (!cli_journal_list(arguments->first, &reading->files)) {
        return false;
    }
    if (reading->files.count == 0) {
        cli_usage_error("%s: no segment files (<journal>-<number>.log) here", arguments->first);
        cli_journal_free(&reading->files);
        return false;
    }
    if (arguments->has_flushed) {
        reading->files.last_flushed = arguments->flushed;
    }
    return true;
}

/* Marks the files as failed unless all were read. */
static void read_journal(struct reading *reading, const struct wg_verify_source *source,
                         wg_index flushed, struct wg_verify_result *ret_result) {
    struct cli_journal_files *files = &reading->files;
    wg_journal_verify(source, flushed, ret_result);
    if (ret_result->is_unread) {
        cli_usage_error("%s/%s: " WG_VERIFY_FRAME_TOO_LARGE, files->dir,
                        files->files[ret_result->files].name);
        files->failed = true;
    }
}

static int dump(const struct arguments *arguments) {
    struct wg_env env = cli_host_env();
    struct reading reading = {.print = {.text = {.env = &env},
                                        .partition = (wg_partition_id)arguments->partition,
                                        .entries = arguments->entries,
                                        .exact = arguments->exact},
                              .findings = stderr};
    struct wg_verify_result result;
    if (!open_reading(arguments, &reading)) {
        return CLI_USAGE;
    }
    reading.print.files = &reading.files;
    struct wg_verify_source source = {
        .ctx = &reading, .files = reading.files.count, .content = content};
    if (reading.print.partition == 0) {
        source.entry = find_partition;
        wg_journal_verify(&source, 0, &result);
        reading.print.partition = reading.print.partition == 0 ? 1 : reading.print.partition;
    }
    source.entry = on_entry;
    source.finding = on_finding;
    read_journal(&reading, &source, 0, &result);
    int status = reading.files.failed ? CLI_USAGE : result.findings > 0 ? CLI_FAILED : CLI_OK;
    wg_text_free(&reading.print.text);
    cli_journal_free(&reading.files);
    return status;
}

static int verify(const struct arguments *arguments) {
    struct reading reading = {.findings = stdout};
    struct wg_verify_result result;
    if (!open_reading(arguments, &reading)) {
        return CLI_USAGE;
    }
    struct wg_verify_source source = {
        .ctx = &reading, .files = reading.files.count, .content = content, .finding = on_finding};
    wg_index flushed = reading.files.last_flushed;
    read_journal(&reading, &source, flushed, &result);
    bool good = result.findings == 0 && !result.refused;
    if (!reading.files.failed && (!good || !arguments->quiet)) {
        printf("%" PRIu32 " files, %" PRIu64 " entries, %" PRIu64 " records, %" PRIu32
               " findings\n",
               reading.files.count, result.entries, result.records, result.findings);
        cli_journal_print_kept(&reading.files, &result, flushed, stdout);
    }
    int status = reading.files.failed ? CLI_USAGE : good ? CLI_OK : CLI_FAILED;
    cli_journal_free(&reading.files);
    return status;
}

/* --- import ----------------------------------------------------------------------------------- */

static struct wg_buf *batch_of(struct wg_env *env, const struct wg_zdb_entry *entry) {
    struct wg_record *records = malloc(entry->record_count * sizeof *records);
    if (records == NULL) {
        return NULL;
    }
    for (uint32_t i = 0; i < entry->record_count; i++) {
        records[i] = entry->records[i].record;
    }
    struct wg_buf *batch = wg_batch_encode(env, records, entry->record_count);
    free(records);
    return batch;
}

/* NULL, or why not. */
static const char *add_entry(struct wg_env *env, struct cli_journal_writer *writer,
                             const struct wg_zeebe_traits *broker,
                             const struct wg_zdb_entry *entry) {
    bool empty = entry->record_count == 0;
    struct wg_buf *batch = empty ? NULL : batch_of(env, entry);
    if (!empty && batch == NULL) {
        return "out of memory";
    }
    wg_position lowest = empty ? WG_POSITION_NONE : entry->records[0].record.position;
    wg_position highest =
        empty ? WG_POSITION_NONE : entry->records[entry->record_count - 1].record.position;
    struct wg_buf *frame =
        wg_frame_encode_as(env, broker, entry->index, entry->term,
                           empty ? WG_ENTRY_INITIAL : WG_ENTRY_APPLICATION, lowest, highest,
                           empty ? wg_bytes_of(NULL, 0) : wg_bytes_of(batch->bytes, batch->len));
    const char *why = cli_journal_add(writer, entry->index, lowest, frame);
    wg_buf_unref(frame);
    if (batch != NULL) {
        wg_buf_unref(batch);
    }
    return why;
}

/* An entry without records does not name the version of its leader, but the next entry does. So
 * each entry is held until the next one has been read. */
struct importing {
    struct wg_env *env;
    struct cli_journal_writer *writer;
    const char *path;
    const struct wg_zeebe_traits *broker;
    struct wg_zdb_entry held;
    uint64_t held_line, held_number; /* number 0 = nothing is held */
};

static int reject_entry(const char *path, uint64_t line, uint64_t number, const char *why) {
    return cli_usage_error("%s:%" PRIu64 ": entry %" PRIu64 ": %s", path, line, number, why);
}

/* `next` may be NULL. */
static int add_held(struct importing *state, const struct wg_zdb_entry *next) {
    if (state->held_number == 0) {
        return CLI_OK;
    }
    const struct wg_zdb_entry *witness = state->held.record_count > 0 ? &state->held : next;
    if (witness != NULL && witness->record_count > 0) {
        state->broker = wg_traits_of_writer(witness->records[0].record.broker_version);
    }
    const char *why = add_entry(state->env, state->writer, state->broker, &state->held);
    wg_zdb_entry_free(&state->held);
    return why == NULL ? CLI_OK
                       : reject_entry(state->path, state->held_line, state->held_number, why);
}

static int import_entries(struct wg_env *env, struct cli_journal_writer *writer, const char *path,
                          struct cli_json_stream *stream) {
    struct importing state = {
        .env = env, .writer = writer, .path = path, .broker = &wg_zeebe_traits[WG_ZEEBE_8_6]};
    json_t *value;
    uint64_t count = 0;
    enum cli_json_result result = cli_json_next(stream, &value);
    for (; result == CLI_JSON_VALUE; result = cli_json_next(stream, &value)) {
        char why[WG_IMPORT_WHY_BYTES];
        struct wg_zdb_entry entry;
        bool taken = wg_zdb_entry_import(value, &entry, why);
        json_decref(value);
        int status = add_held(&state, taken ? &entry : NULL);
        if (!taken) {
            return status != CLI_OK ? status
                                    : reject_entry(path, cli_json_line(stream), count + 1, why);
        }
        if (status != CLI_OK) {
            wg_zdb_entry_free(&entry);
            return status;
        }
        state.held = entry;
        state.held_line = cli_json_line(stream);
        state.held_number = ++count;
    }
    if (add_held(&state, NULL) != CLI_OK) {
        return CLI_USAGE;
    }
    if (result == CLI_JSON_END && count == 0) {
        return cli_usage_error("%s: contains no list of entries", path);
    }
    return result == CLI_JSON_END ? CLI_OK : CLI_USAGE;
}

/* A directory that is to be written must not hold segments: recovery would touch them. */
static bool is_free_of_segments(const char *dir) {
    struct cli_journal_files files;
    if (access(dir, F_OK) != 0) {
        return true;
    }
    if (!cli_journal_list(dir, &files)) {
        return false;
    }
    bool empty = files.count == 0;
    if (!empty) {
        cli_usage_error("%s: a journal already exists here", dir);
    }
    cli_journal_free(&files);
    return empty;
}

static int import_dump(const struct arguments *arguments, struct cli_json_stream *stream) {
    struct wg_env env = cli_host_env();
    struct cli_journal_writer writer;
    if (!is_free_of_segments(arguments->second) ||
        !cli_journal_begin(&writer, arguments->second, (uint32_t)arguments->segment_bytes)) {
        return CLI_USAGE;
    }
    int status = import_entries(&env, &writer, arguments->first, stream);
    if (status == CLI_OK && !cli_journal_finish(&writer, &env)) {
        status = CLI_INTERNAL;
    }
    if (status == CLI_OK) {
        printf("%" PRIu64 " entries\n", writer.last - writer.first + 1);
    } else {
        cli_journal_abandon(&writer);
    }
    return status;
}

static int import(const struct arguments *arguments) {
    static const char *const lists[] = {"records", "data", NULL};
    if (arguments->second == NULL) {
        return cli_usage_error("journal import needs a zdb dump and a directory");
    }
    struct cli_json_stream *stream = cli_json_open(arguments->first, lists);
    int status = stream == NULL ? CLI_USAGE : import_dump(arguments, stream);
    cli_json_close(stream);
    return status;
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct arguments arguments = {.segment_bytes = SEGMENT_BYTES};
    int status;
    (void)cli;
    if (!cli_parse(&cli_command_journal, argc, argv, take, &arguments, &status)) {
        return status;
    }
    const char *action = arguments.action == NULL ? "" : arguments.action;
    bool imports = strcmp(action, "import") == 0;
    if (strcmp(action, "dump") != 0 && strcmp(action, "verify") != 0 && !imports) {
        return cli_usage_error("journal needs `dump`, `verify` or `import`");
    }
    if (arguments.first == NULL || arguments.extra > 0 || (arguments.second != NULL && !imports)) {
        return cli_usage_error("journal %s needs one %s", action,
                               imports ? "dump and one directory" : "directory");
    }
    if (imports) {
        return import(&arguments);
    }
    return strcmp(action, "dump") == 0 ? dump(&arguments) : verify(&arguments);
}

const struct cli_command cli_command_journal = {
    "journal",
    "dump|verify DIR | import DUMP DIR",
    "Print or verify the segment files of a journal, or create them from a zdb dump",
    options,
    sizeof options / sizeof options[0],
    run};
