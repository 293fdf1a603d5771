/* `waggle record decode|encode`: records between Zeebe's bytes and the JSON of its exporters. Bytes
 * are log entries back to back (one, or a batch) or whole journal frames, told apart by their
 * headers. */
#include "reports/import/import_exact.h"
#include "reports/import/import_record.h"
#include "sim/base/safe_output.h"
#include "sim/cli/cli.h"
#include "sim/os/host_env.h"
#include "sim/zeebe/formats/bytes_io.h"
#include "sim/zeebe/formats/dump_records.h"
#include "sim/zeebe/formats/record_raft.h"
#include "waggle/codec/batch.h"
#include "waggle/codec/frame.h"
#include "waggle/codec/msgpack.h"
#include "waggle/codec/record_json.h"
#include "waggle/codec/value_layout.h"
#include "waggle/codec/values.h"

#include <stdlib.h>
#include <string.h>

enum { KEY_BITS = 51, RECORDS_MAX = 1 << 20 };

struct arguments {
    const char *action;
    const char **paths; /* room for all arguments */
    uint32_t path_count;
    enum cli_form from, to;
    bool frame, complete, exact, raft_message;
    uint64_t index, term, partition; /* partition 0: from the keys */
};

static const struct cli_option options[] = {
    {"from", 0, "FORM", "Input encoding: auto (default), hex, base64 or binary",
     .subcommands = "decode"},
    {"to", 0, "FORM", "Output encoding: hex (default), base64 or binary", .subcommands = "encode"},
    {"partition", 0, "N", "Partition ID to print if the keys do not determine it",
     .subcommands = "decode"},
    {"exact", 0, NULL,
     "Also print the fields that exporter JSON omits, so that encode restores the same "
     "bytes", .subcommands = "decode"},
    {"as", 0, "KIND", "Records (default), or raft-message for one Raft message per input",
     .subcommands = "decode"},
    {"frame", 0, NULL, "Wrap all records in one journal frame", .subcommands = "encode"},
    {"index", 0, "N", "With --frame: index of the entry (default: 1)", .subcommands = "encode"},
    {"term", 0, "N", "With --frame: term of the entry (default: 1)", .subcommands = "encode"},
    {"complete", 0, NULL, "Fill in missing properties with their defaults",
     .subcommands = "encode"},
};

static bool take_number(const char *name, const char *value, uint64_t least, uint64_t most,
                        uint64_t *number) {
    if (!cli_parse_count(value, most, number) || *number < least) {
        cli_usage_error("--%s must be a whole number from %llu to %llu", name,
                        (unsigned long long)least, (unsigned long long)most);
        return false;
    }
    return true;
}

static bool take_option(struct arguments *arguments, const char *name, const char *value) {
    if (strcmp(name, "from") == 0 || strcmp(name, "to") == 0) {
        enum cli_form form = cli_form_of(value);
        if (form == CLI_FORM_UNKNOWN) {
            cli_usage_error("--%s must be hex, base64 or binary", name);
            return false;
        }
        *(name[0] == 'f' ? &arguments->from : &arguments->to) = form;
        return true;
    }
    if (strcmp(name, "frame") == 0) {
        arguments->frame = true;
        return true;
    }
    if (strcmp(name, "complete") == 0) {
        arguments->complete = true;
        return true;
    }
    if (strcmp(name, "exact") == 0) {
        arguments->exact = true;
        return true;
    }
    if (strcmp(name, "as") == 0) {
        arguments->raft_message = strcmp(value, "raft-message") == 0;
        if (!arguments->raft_message && strcmp(value, "records") != 0) {
            cli_usage_error("--as must be records or raft-message");
            return false;
        }
        return true;
    }
    if (strcmp(name, "partition") == 0) {
        return take_number(name, value, 1, 8192, &arguments->partition);
    }
    uint64_t *number = strcmp(name, "index") == 0 ? &arguments->index : &arguments->term;
    return take_number(name, value, 1, INT64_MAX, number);
}

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct arguments *arguments = ctx;
    if (option != NULL) {
        return take_option(arguments, option->name, value);
    }
    if (arguments->action == NULL) {
        arguments->action = value;
    } else {
        arguments->paths[arguments->path_count++] = value;
    }
    return true;
}

/* --- decode ----------------------------------------------------------------------------------- */

static bool is_frame(struct wg_bytes bytes) {
    return bytes.len >= WG_FRAME_HEADER_BYTES && bytes.ptr[0] != 0 &&
           wg_load_le(bytes.ptr + 3, 2) == 1 && wg_load_le(bytes.ptr + 5, 2) == 7;
}

static int complain(const char *path, size_t offset, wg_status status) {
    fprintf(stderr, "waggle: %s: offset %zu: %s\n", path, offset, wg_status_text(status));
    return CLI_USAGE;
}

static wg_status print_record(const struct arguments *arguments, const struct wg_record *record,
                              struct wg_text *text) {
    uint64_t partition = arguments->partition;
    if (partition == 0) {
        partition = record->key > 0 ? (uint64_t)record->key >> KEY_BITS : 1;
    }
    text->len = 0;
    wg_status status =
        arguments->exact ? wg_record_json_exact(record, (wg_partition_id)partition, text)
                         : wg_record_json(record, (wg_partition_id)partition, text);
    if (status == WG_OK) {
        fwrite(text->ptr, 1, text->len, stdout);
        fputc('\n', stdout);
    }
    return status;
}

/* Log entries back to back. *at is where reading stopped. */
static wg_status decode_entries(const struct arguments *arguments, struct wg_bytes bytes,
                                struct wg_text *text, size_t *at) {
    size_t done = 0;
    wg_status status = WG_OK;
    while (status == WG_OK && done < bytes.len) {
        struct wg_record record;
        uint32_t used = 0;
        status = wg_log_entry_decode_record(wg_bytes_of(bytes.ptr + done, bytes.len - done),
                                            &record, &used);
        if (status == WG_OK) {
            status = print_record(arguments, &record, text);
        }
        done += status == WG_OK ? used : 0;
    }
    *at += done;
    return status;
}

static int decode_message(const char *path, struct wg_bytes bytes, struct wg_text *text) {
    text->len = 0;
    wg_status status = cli_raft_message_json(bytes, text);
    if (status != WG_OK) {
        return complain(path, 0, status);
    }
    fwrite(text->ptr, 1, text->len, stdout);
    fputc('\n', stdout);
    return CLI_OK;
}

static int decode_input(const struct arguments *arguments, const char *path,
                        struct wg_bytes bytes, struct wg_text *text) {
    size_t at = 0;
    wg_status status = bytes.len == 0 ? WG_TRUNCATED : WG_OK;
    if (!is_frame(bytes)) {
        if (status == WG_OK) {
            status = decode_entries(arguments, bytes, text, &at);
        }
        return status == WG_OK ? CLI_OK : complain(path, at, status);
    }
    while (at < bytes.len) {
        struct wg_frame frame;
        status = wg_frame_decode(wg_bytes_of(bytes.ptr + at, bytes.len - at), true, &frame);
        if (status != WG_OK) {
            /* Zeros behind the last frame are the rest of a segment. */
            return status == WG_NOT_FOUND && at > 0 ? CLI_OK : complain(path, at, status);
        }
        size_t inner = at + frame.data_offset;
        struct wg_bytes batch = wg_bytes_of(bytes.ptr + inner, frame.data_len);
        if (frame.kind == 0) {
            status = decode_entries(arguments, batch, text, &inner);
        }
        if (status != WG_OK) {
            return complain(path, inner, status);
        }
        at += frame.total;
    }
    return CLI_OK;
}

static const char *what_text_is(const struct cli_bytes *text, enum cli_form wanted) {
    if (text->len > 0 && (text->ptr[0] == '{' || text->ptr[0] == '[')) {
        return "already JSON; use `record encode` to convert it to bytes";
    }
    if (wanted != CLI_FORM_AUTO) {
        return wanted == CLI_FORM_HEX ? "not hexadecimal" : "not base64";
    }
    return "text, but neither hexadecimal (as printed by xxd, xxd -p or hexdump -Cv) nor base64";
}

static int decode_file(const struct arguments *arguments, const char *path, struct wg_text *text) {
    struct cli_bytes bytes;
    if (!cli_read_input(path, &bytes)) {
        return CLI_USAGE;
    }
    int status = CLI_USAGE;
    if (bytes.len == 0) {
        cli_usage_error("%s: offset 0: the input is empty", path);
    } else if (cli_encoding_problem(&bytes) != NULL) {
        cli_usage_error("%s: offset 0: %s", path, cli_encoding_problem(&bytes));
    } else if (!cli_decode_form(&bytes, arguments->from)) {
        cli_usage_error("%s: this is %s", path, what_text_is(&bytes, arguments->from));
    } else {
        struct wg_bytes all = wg_bytes_of(bytes.ptr, bytes.len);
        status = arguments->raft_message ? decode_message(path, all, text)
                                         : decode_input(arguments, path, all, text);
        const char *packing = cli_packing_of(bytes.ptr, bytes.len);
        if (status != CLI_OK && packing != NULL) {
            cli_usage_error("%s: %s", path, packing);
        }
    }
    free(bytes.ptr);
    return status;
}

/* --- encode ----------------------------------------------------------------------------------- */

struct records {
    struct wg_imported *items;
    size_t count, capacity;
};

static bool push_record(struct records *records, const struct wg_imported *imported) {
    if (records->count == records->capacity) {
        size_t capacity = records->capacity == 0 ? 64 : 2 * records->capacity;
        void *grown = capacity > RECORDS_MAX
                          ? NULL
                          : realloc(records->items, capacity * sizeof *records->items);
        if (grown == NULL) {
            return false;
        }
        records->items = grown;
        records->capacity = capacity;
    }
    records->items[records->count++] = *imported;
    return true;
}

static struct wg_bytes copy_bytes(struct wg_writer *out, struct wg_bytes bytes) {
    uint8_t *start = out->at;
    wg_write_bytes(out, bytes.ptr, bytes.len);
    return wg_bytes_of(start, bytes.len);
}

/* Counts the properties of a well-formed map that the layout lacks, and copies them to `out` unless
 * that is NULL. */
static uint32_t unknown_properties(const struct wg_layout *layout, struct wg_bytes map,
                                   struct wg_writer *out) {
    struct wg_reader in = wg_reader_on(map);
    struct wg_mp_token head, name;
    struct wg_bytes encoded;
    uint32_t count = 0;
    bool is_read = wg_mp_read(&in, &head);
    while (is_read && wg_mp_read(&in, &name) && wg_mp_skip_inner(&in, &encoded)) {
        if (wg_layout_find(layout, name.bytes) < layout->count) {
            continue;
        }
        count++;
        if (out != NULL) {
            wg_mp_write_str(out, name.bytes);
            wg_write_bytes(out, encoded.ptr, encoded.len);
        }
    }
    return count;
}

/* Adds the properties that the record's version has beyond those of 8.6. Unknown ones follow. */
static struct wg_bytes with_later_properties(const struct wg_record *record,
                                             struct wg_writer *out) {
    struct wg_draft draft;
    uint32_t protocol = wg_traits_of_writer(record->broker_version)->protocol;
    wg_draft_init(&draft, protocol, record->value_type);
    if (draft.layout.count == wg_value_schemas[record->value_type].count ||
        !wg_draft_take(&draft, record->value)) {
        return copy_bytes(out, record->value);
    }
    uint8_t *start = out->at;
    wg_mp_write_map(out,
                    draft.layout.count + unknown_properties(&draft.layout, record->value, NULL));
    wg_draft_write_pairs(&draft, out);
    unknown_properties(&draft.layout, record->value, out);
    return wg_bytes_of(start, (size_t)(out->at - start));
}

/* Rewrites the value with all declared properties. */
static bool complete(struct wg_imported *imported, char *why) {
    union wg_any_typed_value value;
    struct wg_record *record = &imported->record;
    wg_status status = wg_value_decode(record->value_type, record->value, &value);
    size_t size = 2 * ((size_t)record->value.len + 4096) + wg_metadata_bytes(record) +
                  record->agent.len + record->request_tool_name.len;
    uint8_t *memory = status == WG_OK || status == WG_UNSUPPORTED ? malloc(size) : NULL;
    if (memory == NULL) {
        snprintf(why, WG_IMPORT_WHY_BYTES, "value cannot be completed: %s",
                 wg_status_text(status));
        return false;
    }
    struct wg_writer out = wg_writer_on(memory, size);
    record->rejection_reason = copy_bytes(&out, record->rejection_reason);
    record->authorization = copy_bytes(&out, record->authorization);
    record->agent = copy_bytes(&out, record->agent);
    record->request_tool_name = copy_bytes(&out, record->request_tool_name);
    uint8_t *start = out.at;
    if (status == WG_OK && wg_value_encode(record->value_type, &value, &out) == WG_OK) {
        record->value = wg_bytes_of(start, (size_t)(out.at - start));
    }
    record->value = with_later_properties(record, &out);
    free(imported->memory);
    imported->memory = memory;
    return !out.failed;
}

static void print_buf(const struct arguments *arguments, struct wg_buf *buf) {
    cli_print_form(buf->bytes, buf->len, arguments->to, sim_output_raw(stdout));
    wg_buf_unref(buf);
}

/* Where records come from, and what is done with them. */
struct encoding {
    const struct arguments *arguments;
    struct wg_env *env;
    const char *path;
    size_t count;
    struct records records; /* --frame: all of them */
};

/* Prints the record, or keeps it for the frame. */
static int encode_object(void *ctx, const json_t *object, uint64_t line) {
    struct encoding *encoding = ctx;
    const struct arguments *arguments = encoding->arguments;
    char why[WG_IMPORT_WHY_BYTES] = "too many records";
    struct wg_imported imported = {.memory = NULL};
    bool good = wg_import_record(object, &imported, why) &&
                (!arguments->complete || complete(&imported, why)) &&
                (!arguments->frame || push_record(&encoding->records, &imported));
    encoding->count++;
    if (good && !arguments->frame) {
        print_buf(arguments, wg_batch_encode(encoding->env, &imported.record, 1));
    }
    if (!good || !arguments->frame) {
        wg_imported_free(&imported);
    }
    return good ? CLI_OK
                : cli_usage_error("%s:%llu: record %zu: %s", encoding->path,
                                  (unsigned long long)line, encoding->count, why);
}

static void print_frame(const struct arguments *arguments, struct wg_env *env,
                        const struct records *records) {
    struct wg_record *all = malloc(records->count * sizeof *all + 1);
    if (all == NULL) {
        return;
    }
    for (size_t i = 0; i < records->count; i++) {
        all[i] = records->items[i].record;
    }
    struct wg_buf *batch = wg_batch_encode(env, all, (uint32_t)records->count);
    print_buf(arguments,
              wg_frame_encode_as(env, wg_traits_of_writer(all[0].broker_version), arguments->index,
                                 arguments->term, 0, all[0].position,
                                 all[records->count - 1].position,
                                 wg_bytes_of(batch->bytes, batch->len)));
    wg_buf_unref(batch);
    free(all);
}

/* --- the command ------------------------------------------------------------------------------ */

static int decode(const struct arguments *arguments) {
    struct wg_env env = cli_host_env();
    struct wg_text text = {.env = &env};
    int status = CLI_OK;
    for (uint32_t i = 0; i < arguments->path_count; i++) {
        status = cli_worse(status, decode_file(arguments, arguments->paths[i], &text));
    }
    wg_text_free(&text);
    return status;
}

static int encode(const struct arguments *arguments) {
    struct wg_env env = cli_host_env();
    struct encoding encoding = {.arguments = arguments, .env = &env};
    struct records *records = &encoding.records;
    int status = CLI_OK;
    for (uint32_t i = 0; i < arguments->path_count && status == CLI_OK; i++) {
        encoding.path = arguments->paths[i];
        status = cli_read_records(encoding.path, encode_object, &encoding);
    }
    if (status == CLI_OK && encoding.count == 0) {
        status = cli_usage_error("record encode: no record to encode");
    }
    if (status == CLI_OK && arguments->frame) {
        print_frame(arguments, &env, records);
    }
    for (size_t i = 0; i < records->count; i++) {
        wg_imported_free(&records->items[i]);
    }
    free(records->items);
    return status;
}

static int act(struct arguments *arguments) {
    if (arguments->path_count == 0) {
        arguments->paths[arguments->path_count++] = "-";
    }
    if (arguments->action != NULL && strcmp(arguments->action, "decode") == 0) {
        return decode(arguments);
    }
    if (arguments->action != NULL && strcmp(arguments->action, "encode") == 0) {
        return encode(arguments);
    }
    return cli_usage_error("record needs `decode` or `encode`");
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct arguments arguments = {.to = CLI_FORM_HEX, .index = 1, .term = 1};
    int status = CLI_INTERNAL;
    (void)cli;
    arguments.paths = calloc((size_t)argc + 1, sizeof *arguments.paths);
    if (arguments.paths != NULL &&
        cli_parse(&cli_command_record, argc, argv, take, &arguments, &status)) {
        status = act(&arguments);
    }
    free(arguments.paths);
    return status;
}

const struct cli_command cli_command_record = {
    "record",
    "decode|encode [FILES...]",
    "Convert Zeebe's binary records to exporter JSON and back (reads stdin if no file is given)",
    options,
    sizeof options / sizeof options[0],
    run};
