/* Maps strings to upper and lower case (see letter_case.h).
 *
 * Only one mapping depends on context: a capital sigma becomes a final sigma if it is the last of
 * several cased letters in a word. */
#include "feel/letter_case.h"

#include "feel/case_tables.h"

enum { CAPITAL_SIGMA = 0x3a3, FINAL_SIGMA = 0x3c2 };

/* An entry of word_classes is a first character << CLASS_BITS | CASED | role, and applies up to the
 * next entry. */
enum { CLASS_BITS = 4, CASED = 8, ROLE_MASK = 7 };
enum word_role { OTHER, LETTER, DIGIT, MARK, IGNORED, JOINS_LETTERS, JOINS_DIGITS, JOINS_BOTH };

struct mapping {
    const struct feel_case_range *ranges;
    size_t range_count;
    const struct feel_case_expansion *expansions;
    size_t expansion_count;
};

static const struct mapping to_upper = {upper_ranges, FEEL_COUNT(upper_ranges), upper_expansions,
                                        FEEL_COUNT(upper_expansions)};
static const struct mapping to_lower = {lower_ranges, FEEL_COUNT(lower_ranges), lower_expansions,
                                        FEEL_COUNT(lower_expansions)};

/* In a sorted table whose rows begin with a uint32_t: the last row that begins with at most `key`,
 * or else the first row. */
static size_t find_row(const void *table, size_t count, size_t row_size, uint32_t key) {
    size_t low = 0, high = count;
    while (high - low > 1) {
        size_t middle = low + (high - low) / 2;
        uint32_t first;
        memcpy(&first, (const uint8_t *)table + middle * row_size, sizeof first);
        if (first <= key) {
            low = middle;
        } else {
            high = middle;
        }
    }
    return low;
}

static void append_mapped(struct feel_buffer *out, const struct mapping *m, uint32_t character) {
    const struct feel_case_expansion *expansion =
        &m->expansions[find_row(m->expansions, m->expansion_count, sizeof *expansion, character)];
    if (expansion->first == character) {
        for (size_t i = 0; i < FEEL_COUNT(expansion->to) && expansion->to[i] != 0; i++) {
            feel_append_character(out, expansion->to[i]);
        }
        return;
    }
    const struct feel_case_range *range =
        &m->ranges[find_row(m->ranges, m->range_count, sizeof *range, character)];
    uint32_t distance = character - range->first;
    bool maps = distance <= range->span && distance % range->stride == 0;
    feel_append_character(out, maps ? character + (uint32_t)range->offset : character);
}

void feel_append_upper_case(struct feel_buffer *out, struct wg_bytes text) {
    for (uint32_t at = 0; at < text.len;) {
        append_mapped(out, &to_upper, feel_next_character(text, &at));
    }
}

/* --- final sigma ------------------------------------------------------------------------------ */

/* The word that is being read: letters and digits, with single joining characters between them. */
struct word {
    enum word_role last; /* LETTER or DIGIT; OTHER between words */
    bool after_joiner;   /* the word continues only with another character like `last` */
    bool has_cased;
};

static bool continues(const struct word *word, enum word_role role) {
    if (word->after_joiner) {
        return role == word->last || role == IGNORED;
    }
    if (role == JOINS_LETTERS || role == JOINS_DIGITS) {
        return word->last == (role == JOINS_LETTERS ? LETTER : DIGIT);
    }
    return role != OTHER && word->last != OTHER;
}

/* Reads one character. Returns whether it belongs to the same word as the one before. */
static bool read_into(struct word *word, uint32_t character) {
    uint32_t entry = word_classes[find_row(word_classes, FEEL_COUNT(word_classes), sizeof entry,
                                           character << CLASS_BITS | CASED | ROLE_MASK)];
    enum word_role role = (enum word_role)(entry & ROLE_MASK);
    bool same_word = continues(word, role);
    if (!same_word) {
        *word = (struct word){.last = OTHER};
    }
    if (role == LETTER || role == DIGIT) {
        word->last = role;
        word->after_joiner = false;
    } else if (same_word && role >= JOINS_LETTERS) {
        word->after_joiner = true;
    }
    word->has_cased = word->has_cased || ((entry & CASED) != 0 && word->last != OTHER);
    return same_word;
}

/* Whether the word of a sigma that ends before `at` has another cased letter from there on. */
static bool has_cased_after(struct wg_bytes text, uint32_t at) {
    struct word word = {.last = LETTER};
    while (at < text.len && read_into(&word, feel_next_character(text, &at))) {
        if (word.has_cased) {
            return true;
        }
    }
    return false;
}

void feel_append_lower_case(struct feel_buffer *out, struct wg_bytes text) {
    struct word word = {.last = OTHER};
    for (uint32_t at = 0; at < text.len;) {
        uint32_t character = feel_next_character(text, &at);
        bool had_cased = word.has_cased;
        bool follows_cased = read_into(&word, character) && had_cased;
        if (character == CAPITAL_SIGMA && follows_cased && !has_cased_after(text, at)) {
            feel_append_character(out, FINAL_SIGMA);
        } else {
            append_mapped(out, &to_lower, character);
        }
    }
}
