/* Finding and calling built-in functions. */
#include "feel/builtin.h"

#include "feel/calendar.h"
#include "feel/regex.h"
#include "waggle/base/hash.h"

enum { MAX_PARAMETERS = 5 };
static const struct feel_value null = {.kind = FEEL_NULL};

/* The first of the rows with that name, which stand together. */
static const struct feel_builtin *find(struct wg_bytes name) {
    const struct feel_builtin *const tables[] = {feel_context_builtins, feel_text_builtins,
                                                 feel_time_builtins, feel_list_builtins,
                                                 feel_number_builtins, feel_range_builtins,
                                                 feel_json_builtins};
    for (size_t i = 0; i < FEEL_COUNT(tables); i++) {
        for (const struct feel_builtin *row = tables[i]; row->name != NULL; row++) {
            if ((uint8_t)row->name[0] == name.ptr[0] && feel_spells(name, row->name)) {
                return row;
            }
        }
    }
    return NULL;
}

bool feel_is_builtin(struct wg_bytes name) {
    return name.len > 0 && find(name) != NULL;
}

bool feel_takes_ranges(struct wg_bytes name) {
    return find(name)->function == feel_range_builtins->function;
}

static char type_letter(const struct feel_builtin *builtin, uint32_t index) {
    for (const char *type = builtin->types; *type != '\0'; type++) {
        if (*type != '|' && (index-- == 0 || *type == '*' || *type == '#' || type[1] == '+')) {
            return *type;
        }
    }
    return 0;
}

char feel_parameter_type(const struct feel_builtin *builtin, uint32_t index) {
    return (char)feel_ascii_case((uint8_t)type_letter(builtin, index), false);
}

static bool accepts_null(const struct feel_builtin *builtin, uint32_t index) {
    return type_letter(builtin, index) != feel_parameter_type(builtin, index);
}

static bool takes(const struct feel_builtin *row, uint32_t count) {
    uint32_t least = 0;
    while (row->types[least] != '\0' && row->types[least] != '|' && row->types[least] != '+') {
        least++;
    }
    return count >= least && (count == 0 || feel_parameter_type(row, count - 1) != 0);
}

/* A parameter that accepts null may be left out before one that is given. */
static bool order_by_name(struct wg_feel *feel, const struct feel_builtin *row,
                          struct feel_node *call, uint32_t count) {
    struct feel_node *ordered[MAX_PARAMETERS + 1] = {0};
    struct wg_bytes parameters = wg_bytes_str(row->parameters);
    uint32_t length = 0;
    for (uint32_t found = 0; found < count; length++) {
        struct wg_bytes name = feel_cut(&parameters, ',');
        if (name.len == 0) {
            return false;
        }
        for (struct feel_node *a = call->first; a != NULL; a = a->next) {
            ordered[length] = wg_bytes_equal(a->label, name) ? a : ordered[length];
        }
        found += ordered[length] != NULL;
        if (ordered[length] == NULL && accepts_null(row, length)) {
            struct feel_node omitted = {.form = FORM_LITERAL, .label = name, .literal = &null};
            ordered[length] = feel_copy(feel, &omitted, sizeof omitted);
        }
        if (ordered[length] == NULL) {
            return false;
        }
    }
    call->first = ordered[0];
    for (uint32_t i = 0; i < length; i++) {
        ordered[i]->next = ordered[i + 1];
        call->last = ordered[i];
    }
    return true;
}

static struct wg_bytes literal_text(const struct feel_node *node) {
    bool text = node != NULL && node->form == FORM_LITERAL && node->literal->kind == FEEL_TEXT;
    return text ? node->literal->text : wg_bytes_str("");
}

static bool ranges_fit(const struct feel_builtin *row, const struct feel_node *call) {
    uint32_t i = 0;
    for (const struct feel_node *a = call->first; a != NULL; a = a->next, i++) {
        if ((a->form == FORM_RANGE) != (feel_parameter_type(row, i) == 'g')) {
            return false;
        }
    }
    return true;
}

/* So that what is not supported in a pattern or a zone is told when the model is read. */
static void try_literals(struct wg_feel *feel, const struct feel_node *call) {
    uint32_t i = 0;
    char result = call->builtin->result;
    for (const struct feel_node *a = call->first; a != NULL; a = a->next, i++) {
        struct wg_bytes text = literal_text(a);
        if (text.len == 0 || feel->failed) {
            continue;
        }
        if (feel_parameter_type(call->builtin, i) == 'r') {
            /* NOLINTNEXTLINE(clang-analyzer-core.NullDereference): the arity was checked */
            const struct feel_node *flags = result == 's' ? a->next->next : a->next;
            if (feel_regex_compile(feel, text, FEEL_NO_DETAIL) == NULL && feel->failed) {
                feel_rewind(feel, feel_mark(feel)); /* the cause may be in a comment of flag x */
                feel_regex_compile(feel, text, literal_text(flags));
            }
        } else if (result == 'm' && i > 0 && strchr("+-Z", text.ptr[0]) == NULL) {
            feel_parse_place(feel, a->literal->text);
        }
    }
}

/* Only in this place does Zeebe accept small letters and plus signs: duration("+pt1h"). */
static void fold_duration(struct wg_feel *feel, struct feel_node *call) {
    struct feel_interval sum;
    if (feel_parse_interval(literal_text(call->first), &sum) && !sum.has_months && !sum.has_weeks &&
        !feel_has_bad_fraction(FEEL_DURATION, literal_text(call->first))) {
        struct feel_value value = feel_temporal(FEEL_DURATION, sum.ticks);
        *call = (struct feel_node){.form = FORM_LITERAL,
                                   .literal = feel_copy(feel, &value, sizeof value)};
    }
}

bool feel_bind_builtin(struct wg_feel *feel, struct feel_node *call, struct wg_bytes name,
                       bool own_name) {
    uint32_t count = 0;
    bool by_name = false;
    for (const struct feel_node *a = call->first; a != NULL; a = a->next, count++) {
        by_name |= a->label.len > 0;
    }
    const struct feel_builtin *first = find(name), *row = first;
    for (; row->name != NULL && feel_spells(name, row->name); row++) {
        if (takes(row, count) && (!by_name || order_by_name(feel, row, call, count)) &&
            ranges_fit(row, call)) {
            call->builtin = row;
            try_literals(feel, call);
            if (!by_name && feel_spells(name, "duration")) {
                fold_duration(feel, call);
            }
            return !feel->failed;
        }
    }
    /* Stored scenarios may have these calls, for which Zeebe finds no function. */
    if (own_name || (by_name && (feel_spells(name, "sublist") || feel_spells(name, "extract") ||
                                 feel_spells(name, "floor") || feel_spells(name, "date and time") ||
                                 feel_spells(name, "round half down")))) {
        *call = (struct feel_node){.form = FORM_LITERAL, .literal = &null};
        return true;
    }
    feel_fail(feel, "the function `%` takes other arguments:", name);
    for (const struct feel_builtin *way = first; way < row; way++) {
        feel_explain(feel, way == first ? " (%)" : " or (%)", wg_bytes_str(way->parameters));
    }
    return false;
}

static bool is_of_type(struct feel_value value, char type) {
    static const char letters[] = {
        [FEEL_BOOLEAN] = 'b', [FEEL_NUMBER] = 'n',    [FEEL_TEXT] = 's',     [FEEL_DATE] = 'd',
        [FEEL_TIME] = 't',    [FEEL_DATE_TIME] = 'd', [FEEL_DURATION] = 'u', [FEEL_PERIOD] = 'u',
        [FEEL_LIST] = 'l',    [FEEL_CONTEXT] = 'c',   [FEEL_FUNCTION] = 'f', [FEEL_RANGE] = 'g'};
    return type == '?' || type == '*' ||
           letters[value.kind] == (type == 'r' ? 's' : type == '#' ? 'n' : type);
}

/* Replaces a list that stands for a repeated parameter by its items. Null if it must be a list and
 * is none. */
static struct feel_value spread(struct wg_feel *feel, const struct feel_builtin *builtin,
                                struct feel_value arguments, bool by_name) {
    bool one_list = builtin->types[0] == '*' || builtin->types[0] == '#';
    if (one_list && arguments.count == 1 && arguments.items[0].kind == FEEL_LIST) {
        return arguments.items[0];
    }
    if (!by_name || arguments.count == 0) {
        return arguments;
    }
    char last_type = builtin->types[strlen(builtin->types) - 1];
    struct feel_value last = arguments.items[arguments.count - 1], all = feel_empty(FEEL_LIST);
    if (!one_list && last_type != '+') {
        return arguments;
    }
    if (last.kind != FEEL_LIST) {
        return feel_null();
    }
    for (uint32_t i = 0; i + 1 < arguments.count; i++) {
        feel_push(feel, &all, arguments.items[i]);
    }
    for (uint32_t i = 0; i < last.count && !feel->failed; i++) {
        feel_push(feel, &all, last.items[i]);
    }
    return all;
}

struct feel_value feel_call_builtin(struct feel_run *run, const struct feel_builtin *builtin,
                                    struct feel_value arguments, bool by_name) {
    arguments = spread(run->feel, builtin, arguments, by_name);
    if (arguments.kind == FEEL_NULL) {
        return arguments;
    }
    for (uint32_t i = 0; i < arguments.count; i++) {
        struct feel_value argument = arguments.items[i];
        /* Pays for one pass over a text. */
        feel_spend(run->feel,
                   1 + (argument.kind == FEEL_TEXT ? argument.text.len / FEEL_BYTES_PER_STEP : 0));
        if (!is_of_type(argument, feel_parameter_type(builtin, i)) &&
            !(argument.kind == FEEL_NULL && accepts_null(builtin, i))) {
            return feel_null();
        }
    }
    struct feel_call call = {run, run->feel, arguments.items, arguments.count, builtin->variant};
    return run->feel->failed ? feel_null() : builtin->function(&call);
}

int64_t feel_index(struct feel_value position, uint32_t count) {
    int64_t number = feel_small(position);
    return number > 0 ? number - 1 : count + number;
}

static uint32_t within(int64_t index, uint32_t count) {
    return index < 0 ? 0 : index > count ? count : (uint32_t)index;
}

void feel_section(const struct feel_call *call, uint32_t count, uint32_t *ret_from,
                  uint32_t *ret_to) {
    int64_t from = feel_index(call->arguments[1], count);
    *ret_from = within(from, count);
    *ret_to = call->count > 2 ? within(from + feel_small(call->arguments[2]), count) : count;
}

uint64_t feel_draw(struct feel_run *run) {
    uint64_t source[] = {run->scope->salt, (uint64_t)run->scope->now_ms, ++run->draws};
    return wg_hash_bytes(source, sizeof source, 0);
}
