/* What an expression reads from its scope. A name in a filter counts as read, though it may turn
 * out to be an entry of the items. */
#include "feel/tree.h"

struct reads {
    struct wg_feel *feel;
    const struct wg_feel_path *first, **end;
};

static bool same_path(const struct wg_feel_path *a, const struct wg_feel_path *b) {
    bool same = a->count == b->count;
    for (uint32_t i = 0; same && i < a->count; i++) {
        same = wg_bytes_equal(a->names[i], b->names[i]);
    }
    return same;
}

static void note(struct reads *reads, const struct feel_node *node, uint32_t count) {
    struct wg_bytes *names = feel_alloc(reads->feel, count * sizeof *names);
    struct wg_feel_path *path = feel_alloc(reads->feel, sizeof *path);
    if (path == NULL) {
        return;
    }
    *path = (struct wg_feel_path){names, count, NULL};
    for (; count > 0; node = node->first) {
        names[--count] = node->name;
    }
    for (const struct wg_feel_path *known = reads->first; known != NULL; known = known->next) {
        if (!feel_spend(reads->feel, 1) || same_path(known, path)) {
            return;
        }
    }
    *reads->end = path;
    reads->end = &path->next;
}

static const struct feel_binding *hide(struct reads *reads, const struct feel_binding *bound,
                                       struct wg_bytes name) {
    struct feel_binding binding = {.outer = bound, .name = name};
    return feel_copy(reads->feel, &binding, sizeof binding);
}

static void visit(struct reads *reads, const struct feel_node *node,
                  const struct feel_binding *bound) {
    const struct feel_node *root = node;
    uint32_t count = 1;
    for (; root->form == FORM_PATH; root = root->first) {
        count++;
    }
    if (root->form == FORM_NAME) {
        while (bound != NULL && !wg_bytes_equal(bound->name, root->name)) {
            bound = bound->outer;
        }
        if (bound == NULL) {
            note(reads, node, count);
        }
        return;
    }
    if (root->form == FORM_FOR || root->form == FORM_FUNCTION) {
        bound = hide(reads, bound, root->form == FORM_FOR ? wg_bytes_str("partial") : root->label);
    }
    for (const struct feel_node *child = root->first; child != NULL; child = child->next) {
        visit(reads, child, bound);
        if (root->form == FORM_FILTER) {
            bound = hide(reads, bound, wg_bytes_str("item"));
        } else if (child->label.len > 0 && root->form != FORM_BUILTIN && root->form != FORM_CALL) {
            bound = hide(reads, bound, child->label);
        }
    }
}

bool wg_feel_reads(struct wg_feel *feel, struct wg_bytes text,
                   const struct wg_feel_path **ret_first) {
    feel_begin(feel);
    struct reads reads = {feel, NULL, &reads.first};
    const struct feel_node *root = feel_parse(feel, text);
    if (root != NULL) {
        visit(&reads, root, NULL);
    }
    *ret_first = reads.first;
    return !feel->failed;
}
