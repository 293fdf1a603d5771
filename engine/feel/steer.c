/* Steering through names, paths, lists, contexts, conditions and loops. */
#include "feel/solver.h"

static const struct feel_value number_one = {.kind = FEEL_NUMBER,
                                             .number = {.digits = {1}, .count = 1}};

static const struct feel_binding *alias(struct feel_solver *s, struct wg_bytes name,
                                        struct feel_place at, bool spread) {
    struct feel_binding binding = {
        .outer = at.names, .name = name, .alias = at.node, .spread = spread};
    return feel_copy(s->run.feel, &binding, sizeof binding);
}

/* A new node above a copy of the place's. */
static struct feel_place above(struct feel_solver *s, struct feel_place at, struct feel_node node) {
    node.first = feel_copy(s->run.feel, at.node, sizeof node);
    const struct feel_node *made = feel_copy(s->run.feel, &node, sizeof node);
    return made != NULL ? (struct feel_place){made, at.names} : at;
}

static struct feel_place first_item(struct feel_solver *s, struct feel_place list) {
    struct feel_node one = {.form = FORM_LITERAL, .literal = &number_one};
    return above(
        s, list,
        (struct feel_node){.form = FORM_FILTER, .last = feel_copy(s->run.feel, &one, sizeof one)});
}

/* The place of a context's entry; its node is NULL if there is none. */
static struct feel_place entry_place(struct feel_solver *s, struct feel_place context,
                                     struct wg_bytes key) {
    struct feel_place found = {0};
    for (struct feel_place at = feel_first(context); at.node != NULL; at = feel_next(at)) {
        if (wg_bytes_equal(at.node->label, key)) {
            found = at;
        }
        at.names = alias(s, at.node->label, at, false);
    }
    return found;
}

/* What a name stands for; the node is NULL for a variable. In a filter, a name that is nothing else
 * is taken for an entry of the items. */
static struct feel_place meaning(struct feel_solver *s, struct feel_place at) {
    struct wg_bytes name = at.node->name;
    struct feel_place item = {0};
    for (const struct feel_binding *b = at.names; b != NULL; b = b->outer) {
        if (wg_bytes_equal(b->name, name)) {
            return (struct feel_place){b->alias, b->outer};
        }
        if (b->spread && item.node == NULL) {
            item = (struct feel_place){b->alias, b->outer};
        }
    }
    if (item.node == NULL || feel_variable(&s->run, name).kind != FEEL_NULL) {
        return (struct feel_place){0};
    }
    return above(s, item, (struct feel_node){.form = FORM_PATH, .name = name});
}

/* Where the value comes from, behind aliases and the entries of written contexts. */
static struct feel_place origin(struct feel_solver *s, struct feel_place at) {
    if (!feel_descend(s->run.feel)) {
        return at;
    }
    struct feel_place source = {0};
    if (at.node->form == FORM_NAME) {
        source = meaning(s, at);
    } else if (at.node->form == FORM_PATH) {
        struct feel_place base = origin(s, feel_first(at));
        if (base.node->form == FORM_CONTEXT) {
            source = entry_place(s, base, at.node->name);
        }
    }
    at = source.node != NULL ? origin(s, source) : at;
    s->run.feel->depth--;
    return at;
}

static struct feel_value guess_by_form(struct feel_solver *s, struct feel_place at,
                                       struct feel_value otherwise) {
    struct feel_value first;
    switch (at.node->form) {
    case FORM_BUILTIN:
        return at.node->builtin->result == '?' ? otherwise
                                               : feel_example(s, at.node->builtin->result);
    case FORM_IF:
        return feel_guess(s, feel_next(feel_first(at)), feel_guess(s, feel_last(at), otherwise));
    case FORM_ADD:
        return feel_guess(s, feel_first(at), feel_guess(s, feel_last(at), otherwise));
    case FORM_SUBTRACT:
    case FORM_MULTIPLY:
    case FORM_DIVIDE:
    case FORM_POWER:
        first = feel_guess(s, feel_first(at), number_one);
        return feel_operate(s->run.feel, at.node->form, first,
                            feel_guess(s, feel_last(at), number_one));
    case FORM_NEGATE:
        return number_one;
    case FORM_FOR:
        return feel_example(s, 'l');
    default:
        return otherwise;
    }
}

struct feel_value feel_guess(struct feel_solver *s, struct feel_place at,
                             struct feel_value otherwise) {
    struct feel_value value = feel_value_at(s, at);
    if (value.kind == FEEL_NULL && feel_descend(s->run.feel)) {
        value = guess_by_form(s, origin(s, at), otherwise);
        s->run.feel->depth--;
    }
    return value.kind != FEEL_NULL ? value : otherwise;
}

struct feel_value feel_settle(struct feel_solver *s, struct feel_place at,
                              struct feel_value example) {
    feel_steer(s, at, feel_guess(s, at, example), FIT_ANY);
    return feel_value_at(s, at);
}

static void set_variable(struct feel_solver *s, struct wg_bytes name, struct feel_value value) {
    struct wg_feel *feel = s->run.feel;
    for (uint32_t i = 0; i < s->problem->fixed_count; i++) {
        if (wg_bytes_equal(s->problem->fixed[i], name)) {
            return;
        }
    }
    /* As it will be read back: a date is a text then, and a fraction a double. */
    struct feel_binding binding = {.outer = s->run.variables, .name = name, .chosen = true};
    binding.value = feel_decode(feel, feel_encode(feel, value));
    s->run.variables = feel_copy(feel, &binding, sizeof binding);
    s->changed |= feel_name_bit(name);
}

static void steer_path(struct feel_solver *s, struct feel_place at, struct feel_value aim) {
    struct wg_feel *feel = s->run.feel;
    struct feel_value key = feel_text(at.node->name);
    struct feel_value base = feel_guess(s, feel_first(at), feel_null());
    if (feel_is_temporal(base)) {
        feel_steer(s, feel_first(at), base, FIT_ANY);
    } else if (base.kind == FEEL_LIST && aim.kind == FEEL_LIST) {
        struct feel_value list = feel_empty(FEEL_LIST);
        for (uint32_t i = 0; i < aim.count; i++) {
            struct feel_value item = base.count > 0 ? base.items[i % base.count] : feel_null();
            feel_push(feel, &list, feel_with(feel, item, &key, 1, aim.items[i]));
        }
        feel_steer(s, feel_first(at), list, FIT_EXACT);
    } else {
        feel_steer(s, feel_first(at), feel_with(feel, base, &key, 1, aim), FIT_EXACT);
    }
}

/* `item` with the change that turns `before` into `after`. */
static struct feel_value changed_alike(struct wg_feel *feel, struct feel_value item,
                                       struct feel_value before, struct feel_value after) {
    if (item.kind != FEEL_CONTEXT || after.kind != FEEL_CONTEXT) {
        return after;
    }
    for (uint32_t i = 0; i < after.count; i++) {
        struct feel_value key = feel_text(after.keys[i]), old = feel_get(feel, before, key.text);
        if (!feel_equal(feel, old, after.items[i])) {
            struct feel_value own = feel_get(feel, item, key.text);
            item = feel_with(feel, item, &key, 1, changed_alike(feel, own, old, after.items[i]));
        }
    }
    return item;
}

static void steer_index(struct feel_solver *s, struct feel_place at, struct feel_value position,
                        struct feel_value aim) {
    struct wg_feel *feel = s->run.feel;
    struct feel_value old = feel_value_at(s, at), list = feel_empty(FEEL_LIST);
    int64_t number = feel_small(position), needed = number < 0 ? -number : number;
    if (old.kind != FEEL_LIST || old.count == 0 || old.count < needed) {
        list = feel_repeated(s, aim, needed > FEEL_NEW_ITEMS ? needed : FEEL_NEW_ITEMS);
    } else {
        for (uint32_t i = 0; i < old.count; i++) {
            struct feel_value item = i == feel_index(position, old.count) ? aim : old.items[i];
            feel_push(feel, &list,
                      number == 1 && i > 0 ? changed_alike(feel, item, old.items[0], aim) : item);
        }
    }
    feel_steer(s, at, list, FIT_EXACT);
}

static void steer_filter(struct feel_solver *s, struct feel_place at, struct feel_value aim,
                         enum feel_fit fit) {
    struct feel_place list = feel_first(at), test = feel_last(at);
    bool maybe_index = test.node->form == FORM_NAME && aim.kind != FEEL_LIST;
    if (feel_guess(s, test, maybe_index ? number_one : feel_null()).kind == FEEL_NUMBER) {
        struct feel_value position = feel_settle(s, test, number_one);
        steer_index(s, list, position.kind == FEEL_NUMBER ? position : number_one, aim);
        return;
    }
    bool none = aim.kind == FEEL_LIST && aim.count == 0;
    if (aim.kind == FEEL_LIST && !none) {
        feel_steer(s, list, aim, fit);
    } else {
        feel_steer(s, list,
                   aim.kind == FEEL_CONTEXT ? feel_repeated(s, aim, FEEL_NEW_ITEMS)
                                            : feel_example(s, 'l'),
                   FIT_KIND);
    }
    test.names = alias(s, wg_bytes_str("item"), first_item(s, list), true);
    feel_steer(s, test, feel_boolean(!none), FIT_EXACT);
}

static void steer_loop(struct feel_solver *s, struct feel_place at, struct feel_value aim,
                       enum feel_fit fit) {
    struct feel_place part = feel_first(at);
    bool collects = at.node->form == FORM_FOR;
    bool sized = collects && fit == FIT_EXACT && aim.kind == FEEL_LIST;
    for (; part.node->next != NULL; part = feel_next(part)) {
        struct feel_value list = feel_value_at(s, part);
        if (list.kind != FEEL_LIST || list.count == 0 || (sized && list.count != aim.count)) {
            feel_steer(s, part, sized ? aim : feel_example(s, 'l'),
                       sized || list.kind == FEEL_LIST ? FIT_EXACT : FIT_KIND);
        }
        part.names = alias(s, part.node->label, first_item(s, part), false);
    }
    if (!collects) {
        feel_steer(s, part, feel_boolean(!feel_is(aim, false)), FIT_EXACT);
    } else if (!sized) {
        feel_settle(s, part, feel_example(s, 's'));
    } else if (aim.count > 0) {
        feel_steer(s, part, aim.items[0], FIT_EXACT);
    }
}

static void steer_if(struct feel_solver *s, struct feel_place at, struct feel_value aim,
                     enum feel_fit fit) {
    struct feel_place condition = feel_first(at);
    bool truth = feel_is(feel_value_at(s, condition), true);
    if (feel_choose(s, 2) == 1 ||
        !feel_steer(s, truth ? feel_next(condition) : feel_last(at), aim, fit)) {
        feel_steer(s, condition, feel_boolean(!truth), FIT_EXACT);
        feel_steer(s, truth ? feel_last(at) : feel_next(condition), aim, fit);
    }
}

/* Of a written list or context. */
static void steer_items(struct feel_solver *s, struct feel_place at, struct feel_value aim) {
    uint32_t i = 0;
    for (struct feel_place item = feel_first(at); item.node != NULL; item = feel_next(item), i++) {
        if (at.node->form == FORM_CONTEXT && aim.kind == FEEL_CONTEXT) {
            feel_steer(s, item, feel_get(s->run.feel, aim, item.node->label), FIT_EXACT);
            item.names = alias(s, item.node->label, item, false);
        } else if (at.node->form == FORM_LIST && aim.kind == FEEL_LIST && aim.count > 0) {
            feel_steer(s, item, aim.items[i % aim.count], FIT_EXACT);
        }
    }
}

static void steer_type(struct feel_solver *s, struct feel_place at, bool truth) {
    for (const char *type = "snblcdtmu"; *type != '\0'; type++) {
        struct feel_value example = feel_example(s, *type);
        if ((at.node->kinds >> example.kind & 1) == truth &&
            feel_steer(s, feel_first(at), example, FIT_KIND)) {
            return;
        }
    }
}

static void steer_form(struct feel_solver *s, struct feel_place at, struct feel_value aim,
                       enum feel_fit fit) {
    switch (at.node->form) {
    case FORM_LITERAL:
    case FORM_RANGE:
    case FORM_FUNCTION:
    case FORM_CALL:
        break;
    case FORM_NAME:
        set_variable(s, at.node->name, aim);
        break;
    case FORM_PATH:
        steer_path(s, at, aim);
        break;
    case FORM_FILTER:
        steer_filter(s, at, aim, fit);
        break;
    case FORM_LIST:
    case FORM_CONTEXT:
        steer_items(s, at, aim);
        break;
    case FORM_IF:
        steer_if(s, at, aim, fit);
        break;
    case FORM_FOR:
    case FORM_SOME:
    case FORM_EVERY:
        steer_loop(s, at, aim, fit);
        break;
    case FORM_SEQUENCE:
        feel_steer(s, feel_first(at), number_one, FIT_KIND);
        feel_steer(s, feel_last(at), feel_int(FEEL_NEW_ITEMS), FIT_KIND);
        break;
    case FORM_BUILTIN:
        feel_steer_builtin(s, at, aim, fit);
        break;
    case FORM_INSTANCE:
        steer_type(s, at, feel_is(aim, true));
        break;
    case FORM_TEST:
        at.names = alias(s, at.node->first->label, feel_first(at), false);
        feel_steer(s, feel_last(at), aim, fit);
        break;
    default:
        feel_steer_operator(s, at, aim, fit);
    }
}

static bool fits(struct feel_solver *s, struct feel_place at, struct feel_value aim,
                 enum feel_fit fit) {
    struct feel_value value = feel_value_at(s, at);
    if (fit == FIT_EXACT) {
        return feel_equal(s->run.feel, value, aim);
    }
    return fit == FIT_KIND ? value.kind == aim.kind : value.kind != FEEL_NULL;
}

bool feel_steer(struct feel_solver *s, struct feel_place at, struct feel_value aim,
                enum feel_fit fit) {
    if (fits(s, at, aim, fit)) {
        return true;
    }
    if (feel_descend(s->run.feel)) {
        steer_form(s, origin(s, at), aim, fit);
        s->run.feel->depth--;
    }
    return fits(s, at, aim, fit);
}
