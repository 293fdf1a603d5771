/* A pattern becomes a tree of terms, which is matched by backtracking. */
#include "feel/regex.h"

#include "feel/calendar.h"
#include "feel/tree.h"

enum { LAST_CHARACTER = 0x10ffff };

struct range {
    uint32_t first, last;
    const struct range *next;
};

struct term {
    enum { SET, GROUP, LINE_START, LINE_END, WORD_EDGE } kind;
    bool negated, lazy;
    int64_t least, most;
    const struct range *ranges;
    const struct branch *branches;
    uint32_t number; /* of a group; from FEEL_REGEX_GROUPS on it is not captured */
    const struct term *next;
};

struct branch {
    const struct term *first;
    const struct branch *next;
};

struct feel_regex {
    struct wg_feel *feel;
    struct wg_reader pattern; /* failed: it is malformed */
    bool ignore_case, dot_all, multiline;
    uint32_t groups;
    struct term root;
    struct wg_bytes text;
    struct feel_match *match;
};

static void refuse(struct feel_regex *x, const uint8_t *from, const uint8_t *to) {
    feel_fail(x->feel, "`%` in a regular expression is not supported",
              wg_bytes_of(from, (size_t)(to - from)));
    x->pattern.failed = true;
}

static uint32_t read_character(struct feel_regex *x) {
    struct wg_reader *r = &x->pattern;
    uint32_t length = 0;
    r->failed |= r->at == r->end || x->feel->failed;
    uint32_t character =
        r->failed ? 0 : feel_next_character(wg_bytes_of(r->at, wg_reader_left(r)), &length);
    r->at += length;
    return character;
}

static void add_range(struct feel_regex *x, struct term *set, uint32_t first, uint32_t last) {
    struct range range = {first, last, set->ranges};
    x->pattern.failed |= first > last;
    set->ranges = feel_copy(x->feel, &range, sizeof range);
}

/* `bounds` has the first and last character of each range, ascending. */
static void add_class(struct feel_regex *x, struct term *set, const char *bounds, bool complement) {
    uint32_t gap = 0;
    for (const uint8_t *b = (const uint8_t *)bounds; *b != 0; gap = b[1] + 1U, b += 2) {
        add_range(x, set, complement ? gap : b[0], complement ? b[0] - 1U : b[1]);
    }
    if (complement) {
        add_range(x, set, gap, LAST_CHARACTER);
    }
}

static bool is_word(uint32_t c) {
    return ((c | 0x20) >= 'a' && (c | 0x20) <= 'z') || feel_is_digit((int)c) || c == '_';
}

/* One character; or false, for a class such as \d, which is added to the set. */
static bool read_member(struct feel_regex *x, struct term *set, uint32_t *ret_character) {
    bool escaped = feel_take(&x->pattern, '\\');
    uint32_t c = *ret_character = read_character(x), small = c | 0x20;
    if (!escaped || !is_word(c) || c == '_') {
        return true;
    }
    if (small == 'd' || small == 'w' || small == 's') {
        add_class(x, set, small == 'd' ? "09" : small == 'w' ? "09AZ__az" : "\t\r  ", c != small);
        return false;
    }
    *ret_character = c == 'n' ? '\n' : c == 'r' ? '\r' : c == 't' ? '\t' : 0;
    if (*ret_character == 0) {
        refuse(x, x->pattern.at - 2, x->pattern.at);
    }
    return true;
}

static bool take_two(struct wg_reader *r, const char *two) {
    return wg_reader_left(r) >= 2 && memcmp(r->at, two, 2) == 0 && wg_read_bytes(r, 2) != NULL;
}

static void read_set(struct feel_regex *x, struct term *set) {
    struct wg_reader *r = &x->pattern;
    set->negated = feel_take(r, '^');
    const uint8_t *start = r->at - 1 - set->negated;
    do {
        uint32_t first, last;
        if (feel_take(r, '[') || take_two(r, "&&")) {
            refuse(x, start, r->at);
        } else if (read_member(x, set, &first)) {
            last = first;
            if (wg_reader_left(r) > 1 && r->at[1] != ']' && feel_take(r, '-') &&
                !read_member(x, set, &last)) {
                r->failed = true;
            }
            add_range(x, set, first, last);
        }
    } while (!r->failed && !feel_take(r, ']'));
}

static void read_repetition(struct feel_regex *x, struct term *term) {
    struct wg_reader *r = &x->pattern;
    int sign = feel_peek(r);
    term->least = term->most = 1;
    if (feel_take(r, '*') || feel_take(r, '+') || feel_take(r, '?')) {
        term->least = sign == '+';
        term->most = sign == '?' ? 1 : INT64_MAX;
    } else if (feel_take(r, '{')) {
        term->least = term->most = feel_read_count(r);
        if (feel_take(r, ',')) {
            term->most = feel_peek(r) == '}' ? INT64_MAX : feel_read_count(r);
        }
        if (!feel_take(r, '}') || term->least < 0 || term->most < term->least) {
            r->failed = true;
        }
    }
    term->lazy = feel_take(r, '?');
    if (feel_take(r, '+')) {
        refuse(x, r->at - 2, r->at);
    }
}

static const struct branch *read_branches(struct feel_regex *x);

static void read_group(struct feel_regex *x, struct term *group) {
    struct wg_reader *r = &x->pattern;
    const uint8_t *start = r->at - 1;
    group->kind = GROUP;
    group->number = take_two(r, "?:") ? FEEL_REGEX_GROUPS : ++x->groups;
    if (feel_take(r, '?')) {
        read_character(x);
        refuse(x, start, r->at);
    }
    group->branches = read_branches(x);
    if (!feel_take(r, ')')) {
        r->failed = true;
    }
}

static struct term *read_term(struct feel_regex *x) {
    struct wg_reader *r = &x->pattern;
    struct term term = {.kind = SET};
    uint32_t character;
    if (feel_take(r, '(')) {
        read_group(x, &term);
    } else if (feel_take(r, '[')) {
        read_set(x, &term);
    } else if (feel_take(r, '.')) {
        add_class(x, &term, x->dot_all ? "" : "\n\n\r\r", true);
    } else if (feel_take(r, '^')) {
        term.kind = LINE_START;
    } else if (feel_take(r, '$')) {
        term.kind = LINE_END;
    } else if (take_two(r, "\\b")) {
        term.kind = WORD_EDGE;
    } else if (*r->at != 0 && strchr("*+?{", *r->at) != NULL) {
        r->failed = true;
    } else if (read_member(x, &term, &character)) {
        add_range(x, &term, character, character);
    }
    read_repetition(x, &term);
    return r->failed ? NULL : feel_copy(x->feel, &term, sizeof term);
}

static const struct branch *read_branches(struct feel_regex *x) {
    struct wg_reader *r = &x->pattern;
    struct branch branch = {0};
    if (!feel_descend(x->feel)) {
        return NULL;
    }
    for (const struct term **link = &branch.first;
         r->at < r->end && *r->at != '|' && *r->at != ')';) {
        struct term *term = read_term(x);
        if (term == NULL) {
            break;
        }
        *link = term;
        link = &term->next;
    }
    if (feel_take(r, '|')) {
        branch.next = read_branches(x);
    }
    x->feel->depth--;
    return feel_copy(x->feel, &branch, sizeof branch);
}

struct feel_regex *feel_regex_compile(struct wg_feel *feel, struct wg_bytes pattern,
                                      struct wg_bytes flags) {
    struct feel_regex x = {.feel = feel, .pattern = wg_reader_on(pattern)};
    x.ignore_case = memchr(flags.ptr, 'i', flags.len) != NULL;
    x.dot_all = memchr(flags.ptr, 's', flags.len) != NULL;
    x.multiline = memchr(flags.ptr, 'm', flags.len) != NULL;
    if (memchr(flags.ptr, 'x', flags.len) != NULL) {
        feel_fail(feel, "the flag `x` of regular expressions is not supported", FEEL_NO_DETAIL);
    }
    if (pattern.len >= 4 && memcmp(pattern.ptr, "(?i)", 4) == 0) {
        x.ignore_case = true;
        x.pattern.at += 4;
    }
    const struct branch *branches = read_branches(&x);
    x.root = (struct term){.kind = GROUP, .least = 1, .most = 1, .branches = branches};
    return x.pattern.failed || x.pattern.at < x.pattern.end ? NULL : feel_copy(feel, &x, sizeof x);
}

static bool in_set(const struct feel_regex *x, const struct term *set, uint32_t c) {
    uint32_t upper = x->ignore_case ? feel_ascii_case(c, true) : c;
    uint32_t lower = x->ignore_case ? feel_ascii_case(c, false) : c;
    for (const struct range *r = set->ranges; r != NULL && feel_spend(x->feel, 1); r = r->next) {
        if ((upper >= r->first && upper <= r->last) || (lower >= r->first && lower <= r->last)) {
            return !set->negated;
        }
    }
    return set->negated;
}

static bool at_anchor(const struct feel_regex *x, const struct term *anchor, uint32_t at) {
    uint32_t before = at > 0 ? x->text.ptr[at - 1] : 0;
    uint32_t behind = at < x->text.len ? x->text.ptr[at] : 0;
    if (anchor->kind == LINE_START) {
        return at == 0 || (x->multiline && before == '\n');
    }
    if (anchor->kind == LINE_END) {
        return at == x->text.len || (behind == '\n' && (x->multiline || at + 1 == x->text.len));
    }
    return is_word(before) != is_word(behind);
}

/* A round of a group that is under way: where to go on when its branch ends. */
struct round {
    const struct term *group;
    int64_t done;
    uint32_t from;
    const struct round *outer;
};

static bool match_from(struct feel_regex *x, const struct term *term, uint32_t at,
                       const struct round *round);

static bool match_set(struct feel_regex *x, const struct term *set, uint32_t at,
                      const struct round *round) {
    uint32_t start = at;
    int64_t count = 0;
    for (uint32_t next = at;; at = next, count++) {
        if (set->lazy && count >= set->least && match_from(x, set->next, at, round)) {
            return true;
        }
        if (count == set->most || at == x->text.len ||
            !in_set(x, set, feel_next_character(x->text, &next))) {
            break;
        }
    }
    for (; !set->lazy && count >= set->least && !x->feel->failed; count--) {
        if (match_from(x, set->next, at, round)) {
            return true;
        }
        for (bool inside = true; inside && at > start;) {
            inside = (x->text.ptr[--at] & 0xc0) == 0x80;
        }
    }
    return false;
}

static bool match_group(struct feel_regex *x, struct round round) {
    const struct term *group = round.group;
    bool enough = round.done >= group->least;
    if (enough && group->lazy && match_from(x, group->next, round.from, round.outer)) {
        return true;
    }
    for (const struct branch *b = group->branches; b != NULL && round.done < group->most;
         b = b->next) {
        if (match_from(x, b->first, round.from, &round)) {
            return true;
        }
    }
    return enough && !group->lazy && match_from(x, group->next, round.from, round.outer);
}

static bool end_round(struct feel_regex *x, uint32_t at, const struct round *round) {
    const struct term *group = round->group;
    /* After an empty round another would get no further. */
    int64_t done = at == round->from ? group->most : round->done + 1;
    if (!match_group(x, (struct round){group, done, at, round->outer})) {
        return false;
    }
    /* Success unwinds from the end, so the last round of a group comes first. */
    if (group->number < FEEL_REGEX_GROUPS && x->match->groups[group->number].to == 0) {
        x->match->groups[group->number].from = round->from;
        x->match->groups[group->number].to = at;
    }
    return true;
}

static bool match_from(struct feel_regex *x, const struct term *term, uint32_t at,
                       const struct round *round) {
    if (!feel_descend(x->feel)) {
        return false;
    }
    bool found;
    if (term == NULL) {
        found = round == NULL || end_round(x, at, round);
    } else if (term->kind == SET) {
        found = match_set(x, term, at, round);
    } else if (term->kind == GROUP) {
        found = match_group(x, (struct round){term, 0, at, round});
    } else {
        found =
            (term->least == 0 || at_anchor(x, term, at)) && match_from(x, term->next, at, round);
    }
    x->feel->depth--;
    return found;
}

bool feel_regex_next(struct feel_regex *regex, struct wg_bytes text, struct feel_match *match) {
    regex->text = text;
    regex->match = match;
    memset(match->groups, 0, sizeof match->groups);
    for (uint32_t at = match->resume; at <= text.len && !regex->feel->failed; at++) {
        bool inside = at < text.len && (text.ptr[at] & 0xc0) == 0x80;
        if (!inside && match_from(regex, &regex->root, at, NULL)) {
            match->resume = match->groups[0].to > at ? match->groups[0].to : at + 1;
            return true;
        }
    }
    return false;
}

static uint32_t member_of(const struct feel_regex *x, const struct term *set) {
    for (const uint8_t *c = (const uint8_t *)"a1A -"; *c != 0; c++) {
        if (in_set(x, set, *c)) {
            return *c;
        }
    }
    return set->ranges->first;
}

static void append_example(const struct feel_regex *x, const struct term *term,
                           struct feel_buffer *out) {
    for (; term != NULL && feel_spend(x->feel, 1); term = term->next) {
        for (int64_t i = 0; i < term->least && feel_spend(x->feel, 1); i++) {
            if (term->kind == GROUP) {
                append_example(x, term->branches->first, out);
            } else if (term->kind == SET) {
                feel_append_character(out, member_of(x, term));
            }
        }
    }
}

struct feel_value feel_regex_example(const struct feel_regex *regex) {
    struct feel_buffer out = {.feel = regex->feel};
    append_example(regex, &regex->root, &out);
    return feel_text_of(&out);
}
