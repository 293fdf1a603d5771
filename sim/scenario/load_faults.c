/* Faults and the nemesis. Names, targets and parameters come from the rows of sim/run/faults. */
#include "sim/run/faults/delay_points.h"
#include "sim/run/faults/fault.h"
#include "sim/scenario/extends.h"
#include "sim/scenario/fault_synonyms.h"
#include "sim/scenario/load_proxy.h"
#include "sim/scenario/load_record_kind.h"
#include "sim/scenario/load_sequences.h"
#include "sim/scenario/load_services.h"
#include "sim/scenario/loader.h"
#include "sim/scenario/time_range.h"
#include "sim/scenario/writer.h"
#include "sim/world/spec/step_table.h"
#include "sim/world/spec/trigger_table.h"

#include <string.h>

#define NS(time) ((uint64_t)(time))
#define MONTH (30 * 24 * 60 * WG_MINUTE)
#define FAULTS_MAX 1000

#define FAULT(member) offsetof(struct sim_fault_options, member)
#define NEMESIS(member) offsetof(struct sim_nemesis_options, member)

/* Number of the fault that `node` names, or -1 after an error. */
static int find_fault(struct sim_loader *loader, const struct sim_yaml_node *node,
                      const char *text) {
    int kind = text == NULL ? -1 : sim_fault_find(text);
    if (kind >= 0 || text == NULL) {
        return kind;
    }
    const char *names[SIM_FAULT_KINDS_MAX];
    uint32_t count = sim_fault_count();
    for (uint32_t i = 0; i < count; i++) {
        names[i] = sim_fault_row(i)->name;
    }
    struct sim_diagnostic *entry =
        sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE, "unknown fault `%.60s`", text);
    const char *meant = sim_fault_by_synonym(text);
    meant = meant != NULL ? meant : sim_nearest(text, names, count);
    if (meant != NULL) {
        sim_diagnostic_help(entry, "did you mean `%s`?", meant);
    } else {
        sim_diagnostic_help(entry, "`waggle list --faults` lists them");
    }
    return -1;
}

/* --- when ------------------------------------------------------------------------------------- */

static const char *const count_start_names[] = {"start", "recovery"};
static const struct sim_words count_starts = {count_start_names, SIM_COUNT_OF(count_start_names)};
static const struct sim_field after_rows[] = {
    {"event", sim_read_event, FAULT(event), 0, 0, false, NULL,
     "The event to wait for. One of `event`, `record`, `previous` and `step` is required.",
     NULL, NULL, 0},
    {"record", sim_read_record_kind, FAULT(record), 0, 0, false, NULL,
     "Wait until a record with this value type and intent is committed, such as `JOB.COMPLETED`. "
     "For a rejection, write `COMMAND_REJECTION.JOB.COMPLETE`.",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"previous", sim_read_word, FAULT(milestone), 0, 0, false, &sim_milestone_words,
     "Wait until the fault above this one has ended, or until the cluster has recovered from it "
     "too (docs/reference/sequences.md). Only `step` and `delay` can be combined with this key.",
     NULL, NULL, 0},
    {"step", sim_read_count, FAULT(after_step), 1, SIM_STEPS_MAX, false, NULL,
     "Wait until the step with this number has completed, counting from 1.", NULL, NULL, 0},
    {"partition", sim_read_count, FAULT(partition), 1, 1000, false, NULL,
     "Count only the events or records of this partition.", NULL, NULL, 0},
    {"exporter", sim_read_exporter, FAULT(exporter), 0, 0, false, NULL,
     "Count only the events of this exporter.", NULL, NULL, SIM_SHAPE_EXPORTER_ID},
    {"nth", sim_read_count, FAULT(nth), 1, 1000000000, false, NULL,
     "Which occurrence of the event or record.", "1", NULL, 0},
    {"since", sim_read_word, FAULT(counts_from), 0, 0, false, &count_starts,
     "`start`: count from the end of warm-up. `recovery`: count only once the faults above this "
     "one have begun, none is active, and the exporters have acknowledged the log up to the end of "
     "the last. Other faults therefore need `for`.",
     "start", NULL, 0},
    {"from", sim_read_duration, FAULT(counts_at), 0, NS(MONTH), false, NULL,
     "Count only the events from this time on.", "0s", NULL, 0},
    {"delay", sim_read_duration, FAULT(delay), 0, NS(MONTH), false, NULL,
     "Delay between the end of the wait and the start of the fault.", "0s", NULL, 0},
};
static SIM_TABLE(after_keys, after_rows);

static void check_after_partition(struct sim_loader *loader, const struct sim_yaml_node *node,
                                  const struct sim_fault_options *fault) {
    uint32_t count = loader->scenario->cluster.partitions;
    if (!sim_trigger_has_partition(fault->event)) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`%s` does not apply to partitions",
                       sim_trigger_row(fault->event)->name);
    } else if (fault->partition > count) {
        sim_load_error(loader, node, SIM_WG_RANGE, "there is no partition %u; the last one is %u",
                       fault->partition, count);
    }
}

static void check_after_previous(struct sim_loader *loader, const struct sim_yaml_node *node) {
    for (size_t i = 0; i < SIM_COUNT_OF(after_rows); i++) {
        const char *key = after_rows[i].key;
        const struct sim_yaml_node *value = sim_find_key(node, key);
        if (value != NULL && !sim_is_listed("previous step delay", key)) {
            sim_load_error(loader, value, SIM_WG_CONFLICT, "`%s` and `%s` are mutually exclusive",
                           sim_find_key(node, "previous") != NULL ? "previous" : "step", key);
        }
    }
}

static void read_after(struct sim_loader *loader, const struct sim_yaml_node *node,
                       const struct sim_field *field, void *target) {
    (void)field;
    struct sim_fault_options *fault = target;
    fault->trigger = SIM_AFTER_EVENT;
    fault->nth = 1;
    if (!sim_load_fields(loader, node, after_rows, SIM_COUNT_OF(after_rows), fault)) {
        return;
    }
    bool has_previous = sim_find_key(node, "previous") != NULL;
    if (has_previous || sim_find_key(node, "step") != NULL) {
        fault->trigger = SIM_AFTER_PREVIOUS;
        fault->milestone = has_previous ? fault->milestone : SIM_UNRELATED;
        check_after_previous(loader, node);
        return;
    }
    bool has_record = sim_find_key(node, "record") != NULL;
    if (has_record == (sim_find_key(node, "event") != NULL)) {
        sim_load_error(loader, node, has_record ? SIM_WG_CONFLICT : SIM_WG_MISSING,
                       has_record ? "`event` and `record` are mutually exclusive"
                                  : "the key `event`, `record`, `previous` or `step` is missing");
        return;
    }
    fault->event = has_record ? SIM_TRIGGER_RECORD : fault->event;
    if (fault->partition != 0) {
        check_after_partition(loader, sim_find_key(node, "partition"), fault);
    }
    const struct sim_yaml_node *exporter = sim_find_key(node, "exporter");
    if (exporter != NULL && !sim_trigger_row(fault->event)->of_exporter) {
        sim_load_error(loader, exporter, SIM_WG_CONFLICT, "`%s` does not apply to exporters",
                       sim_trigger_row(fault->event)->name);
    }
}

static const struct sim_field repeat_rows[] = {
    {"count", sim_read_count, FAULT(repeat_count), 1, 1000, true, NULL,
     "How often the fault begins, including the first time.", NULL, NULL, 0},
    {"every", sim_read_duration, FAULT(repeat_every), NS(WG_MS), NS(MONTH), true, NULL,
     "Time from one start to the next. It must be longer than `for`.", NULL, NULL, 0},
};
static SIM_TABLE(repeat_keys, repeat_rows);

static void check_repeat(struct sim_loader *loader, const struct sim_yaml_node *node,
                         const struct sim_fault_options *fault) {
    const struct sim_yaml_node *repeat = sim_find_key(node, "repeat");
    if (repeat == NULL || fault->repeat_every == 0) {
        return;
    }
    if (fault->duration == 0 && !sim_fault_row(fault->kind)->is_momentary) {
        sim_load_error(loader, repeat, SIM_WG_MISSING, "a fault that repeats needs `for`");
    } else if (fault->repeat_every <= fault->duration) {
        struct sim_diagnostic *entry = sim_load_error(loader, repeat, SIM_WG_CONFLICT,
                                                      "`repeat.every` must be longer than `for`");
        sim_diagnostic_help(entry, "it is the time from one start to the next");
    }
}

/* --- whom ------------------------------------------------------------------------------------- */

static void read_target_word(struct sim_loader *loader, const struct sim_yaml_node *node,
                             struct sim_fault_options *fault) {
    const char *text = sim_scalar_text(loader, node);
    if (text == NULL) {
        return;
    }
    if (strcmp(text, "all") == 0 || strcmp(text, "random") == 0) {
        fault->target_kind = strcmp(text, "all") == 0 ? SIM_TARGET_ALL : SIM_TARGET_RANDOM;
        return;
    }
    sim_diagnostic_help(
        sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE, "unknown value `%.60s`", text),
        "one of `{ leaderOf: 1 }`, `{ followerOf: 1 }`, `{ broker: 0 }`, `all` and `random`");
}

static const struct sim_field target_rows[] = {
    {"broker", sim_read_count, FAULT(target), 0, SIM_BROKERS_MAX - 1, false, NULL,
     "The broker with this number, counted from 0.", NULL, NULL, 0},
    {"leaderOf", sim_read_count, FAULT(target), 1, 1000, false, NULL,
     "The leader of this partition at that moment.", NULL, NULL, 0},
    {"followerOf", sim_read_count, FAULT(target), 1, 1000, false, NULL,
     "A follower of this partition at that moment.", NULL, NULL, 0},
};
SIM_TABLE(sim_target_keys, target_rows);

void sim_read_target(struct sim_loader *loader, const struct sim_yaml_node *node,
                     const struct sim_field *field, void *target) {
    static const enum sim_target_kind kinds[] = {SIM_TARGET_NODE, SIM_TARGET_LEADER_OF,
                                                 SIM_TARGET_FOLLOWER_OF};
    const struct sim_cluster_options *cluster = &loader->scenario->cluster;
    struct sim_field fields[SIM_COUNT_OF(target_rows)];
    memcpy(fields, target_rows, sizeof fields);
    fields[0].max = cluster->brokers - 1;
    fields[1].max = fields[2].max = cluster->partitions;
    (void)field;
    struct sim_fault_options *fault = target;
    if (node->kind == SIM_YAML_SCALAR) {
        read_target_word(loader, node, fault);
        return;
    }
    if (!sim_load_fields(loader, node, fields, SIM_COUNT_OF(fields), fault)) {
        return;
    }
    uint32_t found = 0;
    for (uint32_t i = 0; i < SIM_COUNT_OF(fields); i++) {
        if (sim_find_key(node, fields[i].key) != NULL) {
            fault->target_kind = kinds[i];
            found++;
        }
    }
    if (found != 1) {
        struct sim_diagnostic *entry = sim_load_error(
            loader, node, SIM_WG_CONFLICT,
            "a target needs exactly one of broker, leaderOf and followerOf");
        sim_diagnostic_help(entry, "as in `target: { leaderOf: 1 }` or `target: random`");
    }
}

/* Returns the broker if the mapping names one by its number, or else UINT32_MAX. */
static uint32_t read_role(struct sim_loader *loader, const struct sim_yaml_node *node,
                          uint8_t group, struct sim_fault_options *fault) {
    struct sim_fault_options named = {0};
    sim_read_target(loader, node, NULL, &named);
    if (named.target_kind == SIM_TARGET_NODE) {
        return named.target;
    }
    struct sim_group_role role = {group, (uint8_t)named.target_kind, (uint16_t)named.target};
    for (uint32_t i = 0; i < fault->role_count && role.kind == SIM_TARGET_LEADER_OF; i++) {
        const struct sim_group_role *other = &fault->roles[i];
        if (other->kind == role.kind && other->partition == role.partition &&
            other->group != group) {
            sim_load_error(loader, node, SIM_WG_CONFLICT, "this leader is in both groups");
        }
    }
    if (fault->role_count == SIM_ROLES_MAX) {
        sim_load_error(loader, node, SIM_WG_RANGE, "at most %u roles are allowed", SIM_ROLES_MAX);
    } else {
        fault->roles[fault->role_count++] = role;
    }
    return UINT32_MAX;
}

static void read_group(struct sim_loader *loader, const struct sim_yaml_node *node, uint8_t group,
                       struct sim_fault_options *fault) {
    uint32_t brokers = loader->scenario->cluster.brokers;
    const struct sim_field member = {.key = "", .read = sim_read_count, .max = brokers - 1};
    if (!sim_need_kind(loader, node, SIM_YAML_SEQUENCE)) {
        return;
    }
    if (node->item_count == 0) {
        sim_load_error(loader, node, SIM_WG_RANGE, "a group must contain at least one broker");
    }
    for (uint32_t i = 0; i < node->item_count; i++) {
        uint32_t number = UINT32_MAX;
        const struct sim_yaml_node *item = node->items[i];
        if (item->kind == SIM_YAML_SCALAR && strcmp(item->text, "clients") == 0) {
            number = brokers; /* the node behind the brokers */
        } else if (item->kind == SIM_YAML_MAPPING) {
            number = read_role(loader, item, group, fault);
        } else {
            sim_read_count(loader, item, &member, &number);
        }
        if (number != UINT32_MAX) {
            sim_nodes_add(group == 0 ? &fault->group_a : &fault->group_b, number);
        }
    }
}

static void read_between(struct sim_loader *loader, const struct sim_yaml_node *node,
                         const struct sim_field *field, void *target) {
    (void)field;
    struct sim_fault_options *fault = target;
    if (!sim_need_kind(loader, node, SIM_YAML_SEQUENCE)) {
        return;
    }
    if (node->item_count != 2) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, node, SIM_WG_RANGE, "expected exactly two groups of brokers");
        sim_diagnostic_help(entry, "as in `between: [[0], [1, 2]]`");
        return;
    }
    read_group(loader, node->items[0], 0, fault);
    read_group(loader, node->items[1], 1, fault);
    struct sim_node_set both = sim_nodes_and(fault->group_a, fault->group_b);
    if (!sim_nodes_empty(&both)) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "a broker is in both groups");
    }
}

static void check_target(struct sim_loader *loader, const struct sim_yaml_node *node,
                         const struct sim_fault_options *fault) {
    const struct sim_fault_row *row = sim_fault_row(fault->kind);
    bool target = sim_find_key(node, "target") != NULL;
    bool between = sim_find_key(node, "between") != NULL;
    bool exporter = sim_find_key(node, "exporter") != NULL;
    if (target && between) {
        sim_load_error(loader, node, SIM_WG_CONFLICT,
                       "`target` and `between` are mutually exclusive");
    }
    bool links = row->targets == SIM_TARGETS_LINKS;
    if (target && !links && row->targets != SIM_TARGETS_BROKER) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`%s` takes no `target`", row->name);
    }
    if (between && !links) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`%s` takes no `between`",
                       row->name);
    }
    if (exporter && row->targets != SIM_TARGETS_EXPORTER) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`%s` does not apply to exporters",
                       row->name);
    }
    /* After an event, the broker where it happened is the target unless another one is named. */
    bool after = fault->trigger == SIM_AFTER_EVENT;
    if (!target && !after && row->targets == SIM_TARGETS_BROKER) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, node, SIM_WG_MISSING, "the key `target` is missing");
        sim_diagnostic_help(entry, "as in `target: { leaderOf: 1 }` or `target: random`");
    }
    if (!target && !between && !after && row->stops_traffic) {
        sim_load_error(loader, node, SIM_WG_MISSING, "the key `between` or `target` is missing");
    }
    const struct sim_yaml_node *direction = sim_find_key(node, "direction");
    if (direction != NULL && !links) {
        sim_load_error(loader, direction, SIM_WG_CONFLICT, "`%s` takes no `direction`", row->name);
    }
}

/* --- parameters ------------------------------------------------------------------------------- */

static void read_word64(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const struct sim_field *field, void *target) {
    uint32_t word = UINT32_MAX;
    struct sim_field narrow = *field;
    narrow.offset = 0;
    sim_read_word(loader, node, &narrow, &word);
    if (word != UINT32_MAX) {
        *(uint64_t *)(void *)((char *)target + field->offset) = word;
    }
}

/* What follows a sign is read as usual; the value is kept in two's complement. */
static void read_signed(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const struct sim_field *field, void *target, sim_reader read) {
    struct sim_yaml_node size = *node;
    bool has_sign = node->kind == SIM_YAML_SCALAR && (node->text[0] == '-' || node->text[0] == '+');
    if (has_sign) {
        size.text++;
    }
    read(loader, &size, field, target);
    uint64_t *value = (void *)((char *)target + field->offset);
    if (has_sign && node->text[0] == '-') {
        *value = 0 - *value;
    }
}

static void read_signed_duration(struct sim_loader *loader, const struct sim_yaml_node *node,
                                 const struct sim_field *field, void *target) {
    read_signed(loader, node, field, target, sim_read_duration);
}

static void read_signed_count(struct sim_loader *loader, const struct sim_yaml_node *node,
                              const struct sim_field *field, void *target) {
    read_signed(loader, node, field, target, sim_read_count64);
}

static sim_reader param_reader(uint32_t unit) {
    switch ((enum sim_param_unit)unit) {
    case SIM_UNIT_PROBABILITY:
        return sim_read_percent64;
    case SIM_UNIT_DURATION:
        return sim_read_duration;
    case SIM_UNIT_SIZE:
        return sim_read_size;
    case SIM_UNIT_WORD:
        return read_word64;
    case SIM_UNIT_SIGNED_DURATION:
        return read_signed_duration;
    case SIM_UNIT_PPM:
        return read_signed_count;
    case SIM_UNIT_NONE:
    case SIM_UNIT_COUNT:
        break;
    }
    return sim_read_count64;
}

/* Appends the row's parameters to `fields`, which has room for them; words are kept in `words`. */
static size_t add_params(const struct sim_fault_row *row, struct sim_fault_options *fault,
                         struct sim_field *fields, size_t count, struct sim_words *words) {
    for (uint32_t i = 0; i < SIM_FAULT_PARAMS; i++) {
        const struct sim_fault_param *param = &row->params[i];
        if (param->name != NULL) {
            fault->params[i] = param->standard;
            words[i] = (struct sim_words){param->words, (size_t)param->max + 1};
            fields[count++] = (struct sim_field){
                param->name, param_reader(param->unit),
                FAULT(params) + i * sizeof(uint64_t),
                param->min, param->max, false, &words[i], "", NULL, NULL, 0};
        }
    }
    return count;
}

static const char *const direction_names[] = {"both", "firstToSecond", "secondToFirst"};
static const struct sim_words directions = {direction_names, SIM_COUNT_OF(direction_names)};

static const char *const budget_names[] = {"exceed", "keep"};
static const struct sim_words budgets = {budget_names, SIM_COUNT_OF(budget_names)};

static const struct sim_field fault_rows[] = {
    {"fault", sim_read_nothing, 0, 0, 0, true, NULL, "The fault to inject.", NULL, NULL,
     0}, /* read first, it decides the rest */
    {"at", sim_read_time_range, FAULT(at), 0, NS(MONTH), false, NULL,
     "Start time, counted from the end of warm-up. In a range, the seed chooses it.", NULL, NULL,
     SIM_SHAPE_TIME_RANGE},
    {"after", read_after, 0, 0, 0, false, NULL,
     "Start after an event or the previous fault, instead of at a fixed time.", NULL, &after_keys,
     0},
    {"repeat", sim_read_mapping, 0, 0, 0, false, NULL,
     "Inject the fault several times. A role in its target is resolved each time.", NULL,
     &repeat_keys, 0},
    {"target", sim_read_target, 0, 0, 0, false, NULL,
     "The affected broker. After an event, defaults to the broker where it occurred.", NULL,
     &sim_target_keys, SIM_SHAPE_TARGET},
    {"between", read_between, 0, 0, 0, false, NULL,
     "Two groups of brokers, as in [[0], [1, 2]]; a group may also contain `clients`, "
     "`{ leaderOf: P }` and `{ followerOf: P }`.",
     NULL, NULL, SIM_SHAPE_GROUPS},
    {"direction", sim_read_word, FAULT(direction), 0, 0, false, &directions,
     "The direction of the affected messages; the first side is the first group or the target.",
     "both", NULL, 0},
    {"exporter", sim_read_exporter, FAULT(exporter), 0, 0, false, NULL,
     "The exporter whose calls or sink are affected; by default all.", NULL, NULL,
     SIM_SHAPE_EXPORTER_ID},
    {"service", sim_read_service, FAULT(service), 0, 0, false, NULL,
     "The affected service; by default all services that the fault applies to, and real sinks.",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"for", sim_read_duration, FAULT(duration), 1, NS(MONTH), false, NULL,
     "Duration of the fault; by default it lasts until all faults are healed.", NULL, NULL, 0},
    {"untilHit", sim_read_duration, FAULT(until_hit), 0, NS(MONTH), false, NULL,
     "If a fault of a sink has hit no operation by the end of `for`, it lasts until it has, but at "
     "most this much longer.",
     "0s", NULL, 0},
    {"times", sim_read_count, FAULT(times), 1, 1000000, false, NULL,
     "For faults that hit individual sink operations: the maximum number of operations to hit.",
     "no limit", NULL, 0},
    {"budget", sim_read_word, FAULT(keeps_budget), 0, 0, false, &budgets,
     "`keep`: like the nemesis, spare a broker that a partition cannot afford to lose.", "exceed",
     NULL, 0},
    {"idleCluster", sim_read_word, FAULT(idle_cluster), 0, 0, false, &sim_switch_words,
     "The fault is meant to begin or continue without load, so limits count as met regardless.",
     "false", NULL, 0},
};
SIM_TABLE(sim_fault_keys, fault_rows);

static void read_one_fault(struct sim_loader *loader, const struct sim_yaml_node *node,
                           const struct sim_field *field, void *target) {
    struct sim_field fields[SIM_COUNT_OF(fault_rows) + SIM_FAULT_PARAMS];
    memcpy(fields, fault_rows, sizeof fault_rows);
    (void)field;
    struct sim_fault_options *fault = target;
    fault->exporter = -1;
    fault->line = sim_line_of(loader, node);
    if (!sim_need_kind(loader, node, SIM_YAML_MAPPING)) {
        return;
    }
    const struct sim_yaml_node *name = sim_find_key(node, "fault");
    int kind = -1;
    if (name != NULL) {
        size_t length = sim_path_push_key(loader, "fault");
        kind = find_fault(loader, name, sim_scalar_text(loader, name));
        sim_path_pop(loader, length);
    }
    if (name != NULL && kind < 0) {
        return; /* without the kind every other message would be a guess */
    }
    fault->kind = kind < 0 ? 0 : (uint32_t)kind;
    const struct sim_fault_row *row = kind < 0 ? NULL : sim_fault_row(fault->kind);
    struct sim_words words[SIM_FAULT_PARAMS];
    size_t count = row == NULL ? SIM_COUNT_OF(fault_rows)
                               : add_params(row, fault, fields, SIM_COUNT_OF(fault_rows), words);
    sim_load_fields(loader, node, fields, count, fault);
    sim_check_start(loader, node, "`after: { event: ..., nth: 3 }` fires at an event");
    if (row != NULL) {
        check_target(loader, node, fault);
        check_repeat(loader, node, fault);
        sim_check_service_fault(loader, node, fault->kind, fault->service);
        sim_check_proxy_fault(loader, node, fault);
        if (fault->times != 0 && !row->hits_operations) {
            sim_load_error(loader, node, SIM_WG_CONFLICT,
                           "`%s` does not hit individual operations, so it takes no `times`",
                           row->name);
        }
        if (fault->until_hit != 0 && (!sim_fault_meets_requests(row) || fault->duration == 0)) {
            sim_load_error(
                loader, node, SIM_WG_CONFLICT,
                "`untilHit` needs `for`, and a fault that hits the operations on a sink");
        }
        if (row->is_momentary && sim_find_key(node, "for") != NULL) {
            sim_load_error(loader, node, SIM_WG_CONFLICT,
                           "`%s` is instantaneous, so it takes no `for`", row->name);
        }
    }
}

void sim_read_faults(struct sim_loader *loader, const struct sim_yaml_node *node,
                     const struct sim_field *field, void *target) {
    (void)field;
    struct sim_scenario *scenario = target;
    scenario->faults = sim_load_list(loader, node, sizeof *scenario->faults, FAULTS_MAX,
                                     read_one_fault, &scenario->fault_count);
}

/* --- nemesis ---------------------------------------------------------------------------------- */

static const struct sim_field every_rows[] = {
    {"mean", sim_read_duration, NEMESIS(every_mean), NS(100 * WG_MS), NS(MONTH), true, NULL,
     "Mean time between faults; intervals are exponentially distributed.", NULL, NULL, 0},
};
static SIM_TABLE(every_keys, every_rows);

/* The weight of every fault that has none of its own, but for those that must be named. */
static uint64_t read_weight_of_all(struct sim_loader *loader, const struct sim_yaml_node *node,
                                   const struct sim_field *field,
                                   struct sim_nemesis_options *nemesis) {
    size_t length = sim_path_push_key(loader, "all");
    uint32_t weight = 0;
    sim_read_count(loader, node, field, &weight);
    for (uint32_t kind = 0; kind < sim_fault_count(); kind++) {
        nemesis->weights[kind] = sim_fault_row(kind)->by_name ? 0 : weight;
    }
    sim_path_pop(loader, length);
    return weight;
}

static void read_weights(struct sim_loader *loader, const struct sim_yaml_node *node,
                         const struct sim_field *field, void *target) {
    static const struct sim_field weight = {"", sim_read_count, 0, 0, 1000, false, NULL};
    (void)field;
    struct sim_nemesis_options *nemesis = target;
    if (!sim_need_kind(loader, node, SIM_YAML_MAPPING)) {
        return;
    }
    const struct sim_yaml_node *all = sim_find_key(node, "all");
    uint64_t sum = all == NULL ? 0 : read_weight_of_all(loader, all, &weight, nemesis);
    for (uint32_t i = 0; i + 1 < node->item_count; i += 2) {
        if (node->items[i + 1] == all) {
            continue;
        }
        size_t length = sim_path_push_key(loader, node->items[i]->text);
        int kind = find_fault(loader, node->items[i], node->items[i]->text);
        if (kind >= 0) {
            sim_read_count(loader, node->items[i + 1], &weight, &nemesis->weights[kind]);
            sum += nemesis->weights[kind];
        }
        if (kind >= 0 && nemesis->weights[kind] > 0) {
            sim_check_service_fault(loader, node->items[i], (uint32_t)kind, 0);
        }
        sim_path_pop(loader, length);
    }
    if (sum == 0) {
        sim_load_error(loader, node, SIM_WG_RANGE,
                       "all weights are 0, so no fault would be injected");
    }
}

/* A list of names, as a bit for each. */
static uint64_t read_set(struct sim_loader *loader, const struct sim_yaml_node *node,
                         const struct sim_field *entry) {
    uint64_t set = 0;
    if (!sim_need_kind(loader, node, SIM_YAML_SEQUENCE)) {
        return set;
    }
    for (uint32_t i = 0; i < node->item_count; i++) {
        uint32_t number = 0;
        size_t length = sim_path_push_index(loader, i);
        entry->read(loader, node->items[i], entry, &number);
        set |= UINT64_C(1) << number;
        sim_path_pop(loader, length);
    }
    return set;
}

static void read_events(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const struct sim_field *field, void *target) {
    static const struct sim_field entry = {.read = sim_read_event};
    (void)field;
    ((struct sim_nemesis_options *)target)->after = read_set(loader, node, &entry);
}

static void read_delay_points(struct sim_loader *loader, const struct sim_yaml_node *node,
                              const struct sim_field *field, void *target) {
    struct sim_field entry = {.key = field->key, .read = sim_read_word, .words = field->words};
    ((struct sim_nemesis_options *)target)->delay_points = (uint32_t)read_set(loader, node, &entry);
}

static const struct sim_words delay_points = {sim_delay_point_names, SIM_DELAY_POINT_COUNT};

static const char *const strength_names[] = {"usual", "wide"}; /* enum sim_strength */
static const struct sim_words strengths = {strength_names, SIM_COUNT_OF(strength_names)};

static const struct sim_field nemesis_rows[] = {
    {"from", sim_read_duration, NEMESIS(from), 0, NS(MONTH), false, NULL,
     "Earliest start of a fault.", "0s", NULL, 0},
    {"until", sim_read_duration, NEMESIS(until), 1, NS(MONTH), true, NULL,
     "Latest start of a fault.", NULL, NULL, 0},
    {"every", sim_read_mapping, 0, 0, 0, true, NULL, "How often faults are injected.", NULL,
     &every_keys, 0},
    {"weights", read_weights, 0, 0, 0, true, NULL,
     "Relative probability of each fault, from 0 to 1000.", NULL, NULL, SIM_SHAPE_WEIGHTS},
    {"strength", sim_read_word, NEMESIS(strength), 0, 0, false, &strengths,
     "Fault parameters: near their defaults (`usual`), or from mild to extreme with every order of "
     "magnitude equally likely (`wide`).",
     "usual", NULL, 0},
    {"after", read_events, 0, 0, 0, false, NULL,
     "Events (`waggle list --events`) after which further faults are injected, on the broker where "
     "the event occurred (docs/reference/faults.md).",
     "[]", NULL, SIM_SHAPE_NAMES},
    {"delayPoints", read_delay_points, 0, 0, 0, false, &delay_points,
     "Procedures of a broker in which a thread may stall between two steps "
     "(docs/reference/faults.md).",
     "[]", NULL, SIM_SHAPE_NAMES},
};
SIM_TABLE(sim_nemesis_keys, nemesis_rows);

void sim_read_nemesis(struct sim_loader *loader, const struct sim_yaml_node *node,
                      const struct sim_field *field, void *target) {
    (void)field;
    struct sim_nemesis_options *nemesis = &((struct sim_scenario *)target)->nemesis;
    nemesis->on = true;
    if (sim_load_fields(loader, node, nemesis_rows, SIM_COUNT_OF(nemesis_rows), nemesis) &&
        nemesis->until != 0 && nemesis->from >= nemesis->until) {
        sim_load_error(loader, node, SIM_WG_RANGE, "`from` must be before `until`");
    }
}
