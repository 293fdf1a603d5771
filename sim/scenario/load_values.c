/* Readers of single values: names, counts, and quantities, which all need a unit. */
#include "sim/base/memory.h"
#include "sim/base/units.h"
#include "sim/scenario/loader.h"
#include "sim/world/spec/trigger_table.h"

#include <inttypes.h>
#include <string.h>

#define NAME_MAX_LENGTH 80

static void *member(const struct sim_field *field, void *target) {
    return (char *)target + field->offset;
}

const char *sim_scalar_text(struct sim_loader *loader, const struct sim_yaml_node *node) {
    if (!sim_need_kind(loader, node, SIM_YAML_SCALAR)) {
        return NULL;
    }
    if (node->len == 0) {
        sim_load_error(loader, node, SIM_WG_MISSING, "a value is missing");
        return NULL;
    }
    const char *why = sim_yaml_ambiguous(node);
    if (why != NULL) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, node, SIM_WG_AMBIGUOUS, "`%.60s` is %s", node->text, why);
        sim_diagnostic_help(entry, "if you mean a string, write \"%.60s\" in quotes", node->text);
        return NULL;
    }
    return node->text;
}

void sim_read_text(struct sim_loader *loader, const struct sim_yaml_node *node,
                   const struct sim_field *field, void *target) {
    const char *text = sim_scalar_text(loader, node);
    if (text != NULL) {
        *(char **)member(field, target) = sim_must_copy(text);
    }
}

void sim_read_name(struct sim_loader *loader, const struct sim_yaml_node *node,
                   const struct sim_field *field, void *target) {
    static const char allowed[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
    const char *text = sim_scalar_text(loader, node);
    if (text == NULL) {
        return;
    }
    size_t length = strlen(text);
    if (length > NAME_MAX_LENGTH || strspn(text, allowed) != length || text[0] == '.' ||
        text[0] == '-') {
        struct sim_diagnostic *entry =
            sim_load_error(loader, node, SIM_WG_NAME, "`%.90s` is not a valid name", text);
        sim_diagnostic_help(entry, "up to %d letters, digits, - _ . beginning with a letter or "
                                   "digit",
                            NAME_MAX_LENGTH);
        return;
    }
    *(char **)member(field, target) = sim_must_copy(text);
}

/* --- quantities ------------------------------------------------------------------------------- */

static void list_units(const struct sim_quantity *quantity, const char *separator, char *out,
                       size_t size) {
    const struct sim_quantity_unit *lists[] = {quantity->units, quantity->other_units,
                                               quantity->printed_units};
    out[0] = '\0';
    for (size_t i = 0; i < SIM_COUNT_OF(lists); i++) {
        for (const struct sim_quantity_unit *unit = lists[i]; unit != NULL && unit->name != NULL;
             unit++) {
            size_t used = strlen(out);
            snprintf(out + used, size - used, "%s%s", used == 0 ? "" : separator, unit->name);
        }
    }
}

static void help_units(struct sim_diagnostic *entry, const struct sim_quantity *quantity) {
    char list[80];
    list_units(quantity, " ", list, sizeof list);
    sim_diagnostic_help(entry, "%s is written as in `%s`; units: %s", quantity->what,
                        quantity->example, list);
}

static const struct sim_quantity *quantity_of(sim_reader read) {
    if (read == sim_read_duration) {
        return &sim_durations;
    }
    if (read == sim_read_size || read == sim_read_size32) {
        return &sim_sizes;
    }
    if (read == sim_read_rate) {
        return &sim_rates;
    }
    if (read == sim_read_record_rate) {
        return &sim_record_rates;
    }
    return read == sim_read_percent || read == sim_read_percent64 ? &sim_percentages : NULL;
}

bool sim_quantity_describe(const struct sim_field *field, struct sim_quantity_text *ret_text) {
    const struct sim_quantity *quantity = quantity_of(field->read);
    if (quantity == NULL) {
        return false;
    }
    *ret_text = (struct sim_quantity_text){.what = quantity->what, .example = quantity->example};
    list_units(quantity, "|", ret_text->units, sizeof ret_text->units);
    sim_quantity_format(quantity, field->min, ret_text->low);
    sim_quantity_format(quantity, field->max, ret_text->high);
    return true;
}

static void complain_range(struct sim_loader *loader, const struct sim_yaml_node *node,
                           const struct sim_quantity *quantity, const struct sim_field *field) {
    char low[SIM_QUANTITY_BYTES], high[SIM_QUANTITY_BYTES];
    sim_quantity_format(quantity, field->min, low);
    sim_quantity_format(quantity, field->max, high);
    sim_load_error(loader, node, SIM_WG_RANGE, "`%.60s` is not between %s and %s", node->text, low,
                   high);
}

static void complain_ambiguous(struct sim_loader *loader, const struct sim_yaml_node *node) {
    sim_diagnostic_help(
        sim_load_error(loader, node, SIM_WG_NUMBER, "`%.60s` is ambiguous", node->text), "%s",
        sim_number_hint(node->text));
}

static bool read_quantity(struct sim_loader *loader, const struct sim_yaml_node *node,
                          const struct sim_quantity *quantity, const struct sim_field *field,
                          uint64_t *ret_value) {
    /* 1:25 needs no quotes: YAML 1.1 reads it as 85, which is its value in seconds. */
    bool is_valid = node->kind == SIM_YAML_SCALAR && sim_quantity_value(quantity, node->text) >= 0;
    const char *text = is_valid ? node->text : sim_scalar_text(loader, node);
    if (text == NULL) {
        return false;
    }
    struct sim_parsed_quantity parsed = sim_quantity_parse(quantity, text);
    const char *at = parsed.error_at;
    if (parsed.status == SIM_QUANTITY_NO_NUMBER) {
        help_units(sim_load_error(loader, node, SIM_WG_NUMBER, "`%.60s` is not %s", at,
                                  quantity->what),
                   quantity);
    } else if (parsed.status == SIM_QUANTITY_COMMA) {
        complain_ambiguous(loader, node);
    } else if (parsed.status == SIM_QUANTITY_NO_UNIT) {
        help_units(sim_load_error(loader, node, SIM_WG_UNIT, "`%.60s` has no unit", at), quantity);
    } else if (parsed.status == SIM_QUANTITY_UNKNOWN_UNIT) {
        help_units(sim_load_error(loader, node, SIM_WG_UNIT, "`%.40s` is not a unit of %s", at,
                                  quantity->what),
                   quantity);
    } else if (parsed.status == SIM_QUANTITY_OUT_OF_RANGE || parsed.value < field->min ||
               parsed.value > field->max) {
        complain_range(loader, node, quantity, field);
    } else {
        *ret_value = parsed.value;
        return true;
    }
    return false;
}

void sim_read_duration(struct sim_loader *loader, const struct sim_yaml_node *node,
                       const struct sim_field *field, void *target) {
    uint64_t value;
    if (read_quantity(loader, node, &sim_durations, field, &value)) {
        *(wg_time *)member(field, target) = (wg_time)value;
    }
}

void sim_read_size(struct sim_loader *loader, const struct sim_yaml_node *node,
                   const struct sim_field *field, void *target) {
    uint64_t value;
    if (read_quantity(loader, node, &sim_sizes, field, &value)) {
        *(uint64_t *)member(field, target) = value;
    }
}

void sim_read_size32(struct sim_loader *loader, const struct sim_yaml_node *node,
                     const struct sim_field *field, void *target) {
    uint64_t value;
    if (read_quantity(loader, node, &sim_sizes, field, &value)) {
        *(uint32_t *)member(field, target) = (uint32_t)value;
    }
}

void sim_read_rate(struct sim_loader *loader, const struct sim_yaml_node *node,
                   const struct sim_field *field, void *target) {
    uint64_t value;
    if (read_quantity(loader, node, &sim_rates, field, &value)) {
        *(uint64_t *)member(field, target) = value;
    }
}

SIM_READER(sim_read_record_rate) {
    read_quantity(loader, node, &sim_record_rates, field, member(field, target));
}

void sim_read_percent64(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const struct sim_field *field, void *target) {
    uint64_t value;
    if (read_quantity(loader, node, &sim_percentages, field, &value)) {
        *(uint64_t *)member(field, target) = value;
    }
}

void sim_read_percent(struct sim_loader *loader, const struct sim_yaml_node *node,
                      const struct sim_field *field, void *target) {
    uint64_t value;
    if (read_quantity(loader, node, &sim_percentages, field, &value)) {
        *(uint32_t *)member(field, target) = (uint32_t)value;
    }
}

/* --- counts and words ------------------------------------------------------------------------- */

/* A whole number that is merely out of any range: negative, or too large to be held. */
static bool is_far_off(const char *text) {
    const char *digits = text + (*text == '-');
    size_t count = strspn(digits, "0123456789");
    return count > 0 && digits[count] == '\0' && (digits != text || count > 19);
}

void sim_read_count64(struct sim_loader *loader, const struct sim_yaml_node *node,
                      const struct sim_field *field, void *target) {
    const char *text = sim_scalar_text(loader, node);
    if (text == NULL) {
        return;
    }
    uint64_t value = 0;
    bool far_off = is_far_off(text);
    if (sim_has_stray_comma(text)) {
        complain_ambiguous(loader, node);
        return;
    }
    if (!far_off && !cli_parse_count(text, UINT64_MAX, &value)) {
        sim_load_error(loader, node, SIM_WG_NUMBER, "`%.60s` is not a whole number", text);
        return;
    }
    if (far_off || value < field->min || value > field->max) {
        sim_load_error(loader, node, SIM_WG_RANGE,
                       "`%.60s` is not between %" PRIu64 " and %" PRIu64, text, field->min,
                       field->max);
        return;
    }
    *(uint64_t *)member(field, target) = value;
}

void sim_read_count(struct sim_loader *loader, const struct sim_yaml_node *node,
                    const struct sim_field *field, void *target) {
    uint64_t value = UINT64_MAX;
    struct sim_field wide = *field;
    wide.offset = 0;
    sim_read_count64(loader, node, &wide, &value);
    if (value <= UINT32_MAX) {
        *(uint32_t *)member(field, target) = (uint32_t)value;
    }
}

void sim_read_word(struct sim_loader *loader, const struct sim_yaml_node *node,
                   const struct sim_field *field, void *target) {
    const char *text = sim_scalar_text(loader, node);
    if (text == NULL) {
        return;
    }
    for (size_t i = 0; i < field->words->count; i++) {
        if (strcmp(field->words->names[i], text) == 0) {
            *(uint32_t *)member(field, target) = (uint32_t)i;
            return;
        }
    }
    struct sim_diagnostic *entry =
        sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE, "unknown value `%.60s`", text);
    sim_help_nearest(entry, text, field->words->names, field->words->count);
}

void sim_read_latency(struct sim_loader *loader, const struct sim_yaml_node *node,
                      const struct sim_field *field, void *target) {
    static const struct sim_field fields[] = {
        {"base", sim_read_duration, offsetof(struct sim_latency, base), 0,
         (uint64_t)WG_MINUTE, true, NULL},
        {"jitter", sim_read_duration, offsetof(struct sim_latency, jitter), 0,
         (uint64_t)WG_MINUTE, false, NULL},
    };
    struct sim_latency *latency = member(field, target);
    *latency = (struct sim_latency){0};
    if (node->kind == SIM_YAML_SCALAR) {
        sim_read_duration(loader, node, &fields[0], latency);
    } else {
        sim_load_fields(loader, node, fields, SIM_COUNT_OF(fields), latency);
    }
}

void sim_read_exporter(struct sim_loader *loader, const struct sim_yaml_node *node,
                       const struct sim_field *field, void *target) {
    const char *text = sim_scalar_text(loader, node);
    if (text == NULL) {
        return;
    }
    const char *ids[16];
    size_t count = 0;
    for (uint32_t i = 0; i < loader->scenario->exporter_count; i++) {
        const char *id = loader->scenario->exporters[i].id;
        if (id != NULL && strcmp(id, text) == 0) {
            *(int32_t *)member(field, target) = (int32_t)i;
            return;
        }
        if (id != NULL && count < SIM_COUNT_OF(ids)) {
            ids[count++] = id;
        }
    }
    struct sim_diagnostic *entry =
        sim_load_error(loader, node, SIM_WG_REFERENCE, "unknown exporter `%.60s`", text);
    if (count > 0) {
        sim_help_nearest(entry, text, ids, count);
    }
}

void sim_read_event(struct sim_loader *loader, const struct sim_yaml_node *node,
                    const struct sim_field *field, void *target) {
    const char *text = sim_scalar_text(loader, node);
    if (text == NULL) {
        return;
    }
    int event = sim_trigger_find(text);
    if (event >= 0) {
        *(uint32_t *)member(field, target) = (uint32_t)event;
        return;
    }
    const char *names[SIM_TRIGGER_COUNT];
    for (uint32_t i = 0; i < SIM_TRIGGER_COUNT; i++) {
        names[i] = sim_trigger_row(i)->name;
    }
    struct sim_diagnostic *entry =
        sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE, "unknown event `%.60s`", text);
    sim_help_nearest(entry, text, names, SIM_TRIGGER_COUNT);
}

void sim_read_later(struct sim_loader *loader, const struct sim_yaml_node *node,
                    const struct sim_field *field, void *target) {
    (void)target;
    struct sim_diagnostic *entry =
        sim_load_error(loader, node, SIM_WG_LATER,
                       "`%s` is planned but not supported by this version", field->key);
    sim_diagnostic_help(entry, "remove the key");
}

void sim_read_nothing(struct sim_loader *loader, const struct sim_yaml_node *node,
                      const struct sim_field *field, void *target) {
    (void)loader;
    (void)node;
    (void)field;
    (void)target;
}
