/* Runs the command, reads lines of "partition position" or {"partition": 1, "position": 2}, and
 * refuses everything else: half an answer would look like lost records. */
#include "sim/exporter_host/plugin_contents.h"

#include "sim/base/sort.h"
#include "sim/exporter_host/lenient_json.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#define SHOWN 60 /* of a wrong line */

static bool read_object(const char *line, size_t len, struct sim_stored *ret_entry) {
    json_t *object = sim_json_lenient((text_view){line, len}, JSON_REJECT_DUPLICATES);
    json_t *partition = json_object_get(object, "partition");
    if (partition == NULL) { /* a whole record, as exporters store it */
        partition = json_object_get(object, "partitionId");
    }
    json_t *position = json_object_get(object, "position");
    bool good = json_is_integer(partition) && json_is_integer(position);
    *ret_entry = (struct sim_stored){json_integer_value(partition), json_integer_value(position)};
    json_decref(object);
    return good;
}

static bool read_numbers(const char *line, const char *end, struct sim_stored *ret_entry) {
    char *rest;
    errno = 0;
    ret_entry->partition = strtoll(line, &rest, 10);
    if (rest == line || (*rest != ' ' && *rest != '\t')) {
        return false;
    }
    const char *second = rest;
    ret_entry->position = strtoll(second, &rest, 10);
    return rest != second && rest + strspn(rest, " \t\r") == end && errno == 0;
}

/* NULL = fine, else what is wrong with it. */
static const char *read_line(const char *line, const char *end, uint32_t partitions,
                             struct sim_stored *ret_entry) {
    bool good = *line == '{' ? read_object(line, (size_t)(end - line), ret_entry)
                             : read_numbers(line, end, ret_entry);
    return !good ? "is not `partition position`"
           : ret_entry->partition < 1 || ret_entry->partition > partitions
               ? "names a partition that the cluster does not have"
           : ret_entry->position < 1 ? "names a position below 1"
                                     : NULL;
}

int sim_stored_compare(const void *left, const void *right) {
    const struct sim_stored *one = left, *other = right;
    if (one->partition != other->partition) {
        return one->partition < other->partition ? -1 : 1;
    }
    return (one->position > other->position) - (one->position < other->position);
}

static bool is_before(const void *left, const void *right) {
    return sim_stored_compare(left, right) < 0;
}

bool sim_contents_read(const struct sim_contents_options *options, struct sim_stored **ret_list,
                       size_t *ret_count, char *message, size_t size) {
    struct text out = {0};
    char why[SHOWN + 120];
    size_t room = 1024, number = 0;
    *ret_list = sim_must(malloc(room * sizeof **ret_list));
    *ret_count = 0;
    bool good = sim_sink_command_run(&options->command, &out, message, size);
    if (!good && options->flaws != NULL && strstr(message, "` ended with code") != NULL) {
        good = options->flaws->has_failed = true;
    }
    size_t mark = out.len >= 3 && memcmp(out.ptr, "\xEF\xBB\xBF", 3) == 0 ? 3 : 0; /* a BOM */
    for (char *line = out.ptr + mark, *end; good && line != NULL && *line != '\0';
         line = end + (*end == '\n')) {
        struct sim_stored entry = {0};
        end = line + strcspn(line, "\n");
        number++;
        if (line + strspn(line, " \t\r") == end) {
            continue;
        }
        if (*ret_count == room) {
            room *= 2;
            *ret_list = sim_must(realloc(*ret_list, room * sizeof **ret_list));
        }
        const char *wrong = read_line(line, end, options->partitions, &entry);
        if (wrong != NULL && options->flaws != NULL) {
            options->flaws->has_wrong_line = true;
            continue;
        }
        (*ret_list)[(*ret_count)++] = entry;
        if (wrong != NULL) {
            sim_secrets_mask(options->command.secrets, line, (size_t)(end - line));
            snprintf(why, sizeof why, ": line %zu of its output %s: %.*s", number, wrong,
                     end - line < SHOWN ? (int)(end - line) : SHOWN, line);
            sim_sink_command_complain(&options->command, why, message, size);
            good = false;
        } else if (*line == '{' && options->document != NULL) {
            options->document(options->ctx, &entry, text_between(line, end));
        }
    }
    free(out.ptr);
    if (good) {
        sim_sort(*ret_list, *ret_count, sizeof **ret_list, is_before);
        return true;
    }
    free(*ret_list);
    *ret_list = NULL;
    return false;
}
