/* Reads and writes lives (life.h). */
#include "sim/kit/fuzzer/libfuzzer/life.h"

#include "sim/base/utf16.h"

#include <stdio.h>

#define FORMAT "waggle-life" /* the first word of the header */
#define REPLAYS "# replays "

static const char *const verbs[KIT_LIFE_VERBS] = {"record", "repeat",  "wait",
                                                  "fail",   "restart", "rewind"};
static const char *const failures[KIT_FAILURES] = {"down",   "error",   "busy",    "full",
                                                   "lost",   "denied",  "garbled", "refused",
                                                   "silent", "stalled", "memory"};

/* Git may have changed the line breaks. */
static text_view take_line(text_view *rest) {
    text_view line = text_cut(rest, '\n');
    line.len -= line.len > 0 && line.ptr[line.len - 1] == '\r';
    return line;
}

/* `count` if the next word is none of them. */
static uint32_t take_word(text_view *rest, const char *const *words, uint32_t count) {
    text_view word = text_cut(rest, ' ');
    uint32_t index = 0;
    while (index < count && !text_is(word, words[index])) {
        index++;
    }
    return index;
}

static bool take_number(text_view *rest, uint32_t most, uint32_t *ret_number) {
    text_view word = text_cut(rest, ' ');
    uint64_t number = 0;
    for (size_t i = 0; i < word.len; i++) {
        number = number * 10 + (uint64_t)(word.ptr[i] - '0');
        if (word.ptr[i] < '0' || word.ptr[i] > '9' || number > most) {
            return false;
        }
    }
    *ret_number = (uint32_t)number;
    return word.len > 0;
}

/* Returns NULL, or what is expected. */
static const char *parse_step(text_view rest, struct kit_life_step *step) {
    *step = (struct kit_life_step){.verb = take_word(&rest, verbs, KIT_LIFE_VERBS)};
    switch (step->verb) {
    case KIT_LIFE_RECORD:
        step->json = rest;
        return rest.len > 1 && rest.ptr[0] == '{' && rest.ptr[rest.len - 1] == '}'
                   ? NULL
                   : "`record` and a JSON object";
    case KIT_LIFE_REPEAT:
        return take_number(&rest, KIT_MOST_REPEATS, &step->count) && rest.len == 0
                   ? NULL
                   : "`repeat COUNT`, with at most 2000";
    case KIT_LIFE_WAIT:
        return take_number(&rest, KIT_LONGEST_WAIT_MS, &step->count) && rest.len == 0
                   ? NULL
                   : "`wait MILLISECONDS`, with at most a day";
    case KIT_LIFE_FAIL:
        step->failure = take_word(&rest, failures, KIT_FAILURES);
        return step->failure < KIT_FAILURES &&
                       take_number(&rest, KIT_MOST_OPERATIONS, &step->spared) &&
                       take_number(&rest, KIT_MOST_OPERATIONS, &step->count) && rest.len == 0
                   ? NULL
                   : "`fail down|error|busy|full|lost|denied|garbled|memory SPARED COUNT`, with "
                     "at most 1000 each";
    case KIT_LIFE_RESTART:
    case KIT_LIFE_REWIND:
        return rest.len == 0 ? NULL : "nothing after `restart` or `rewind`";
    default:
        return "record, repeat, wait, fail, restart or rewind";
    }
}

static bool is_comment_or_blank(text_view line) { return line.len == 0 || line.ptr[0] == '#'; }

/* The first line that is no comment. An editor may have added a byte order mark. */
static text_view take_header(text_view *rest, uint32_t *ret_number) {
    *rest = sim_without_mark(*rest);
    text_view line = take_line(rest);
    for (*ret_number = 1; is_comment_or_blank(line) && rest->len > 0; ++*ret_number) {
        line = take_line(rest);
    }
    return line;
}

bool kit_is_life(text_view text) {
    uint32_t number;
    text_view header = take_header(&text, &number);
    return text_is(text_cut(&header, ' '), FORMAT);
}

bool kit_resembles_life(text_view text) {
    bool has_step = false;
    struct kit_life_step step;
    for (text_view rest = text; !has_step && rest.len > 0;) {
        has_step = parse_step(take_line(&rest), &step) == NULL;
    }
    return has_step || (text.len > 0 && memmem(text.ptr, text.len, FORMAT, strlen(FORMAT)) != NULL);
}

bool kit_life_parse(text_view text, struct kit_life *ret_life,
                    char why[static KIT_LIFE_WHY_BYTES]) {
    uint32_t number = 1;
    const char *expected = text.len > KIT_LIFE_BYTES ? "a file of at most 512 KiB"
                           : !text_is(take_header(&text, &number), KIT_LIFE_HEADER)
                               ? "`" KIT_LIFE_HEADER "`"
                               : NULL;
    ret_life->count = 0;
    while (expected == NULL && text.len > 0) {
        text_view line = take_line(&text);
        number++;
        if (!is_comment_or_blank(line)) {
            expected = ret_life->count == KIT_LIFE_STEPS
                           ? "at most 256 steps"
                           : parse_step(line, &ret_life->steps[ret_life->count]);
            ret_life->count += expected == NULL;
        }
    }
    if (expected != NULL) {
        snprintf(why, KIT_LIFE_WHY_BYTES, "line %u: expected %s", number, expected);
    }
    return expected == NULL;
}

void kit_life_write_step(const struct kit_life_step *step, struct text *out) {
    text_add(out, verbs[step->verb]);
    if (step->verb == KIT_LIFE_RECORD) {
        text_add(out, " ");
        text_put(out, step->json);
    } else if (step->verb == KIT_LIFE_FAIL) {
        text_format(out, " %s %u %u", failures[step->failure], step->spared, step->count);
    } else if (step->verb == KIT_LIFE_REPEAT || step->verb == KIT_LIFE_WAIT) {
        text_format(out, " %u", step->count);
    }
}

void kit_life_write(const struct kit_life *life, struct text *out) {
    text_add(out, KIT_LIFE_HEADER "\n");
    for (uint32_t i = 0; i < life->count; i++) {
        kit_life_write_step(&life->steps[i], out);
        text_add(out, "\n");
    }
}

void kit_life_write_replayed(const struct kit_life *life, uint32_t replays, struct text *out) {
    if (replays > 1) {
        text_format(out, REPLAYS "%u\n", replays);
    }
    kit_life_write(life, out);
}

uint32_t kit_life_replays(text_view text) {
    uint32_t replays = 1, number;
    while (text.len > 0) {
        text_view line = take_line(&text);
        if (line.len > strlen(REPLAYS) && memcmp(line.ptr, REPLAYS, strlen(REPLAYS)) == 0) {
            line = (text_view){line.ptr + strlen(REPLAYS), line.len - strlen(REPLAYS)};
            replays = take_number(&line, UINT32_MAX, &number) ? number : replays;
        }
    }
    return replays < 1 ? 1 : replays < KIT_MOST_REPLAYS ? replays : KIT_MOST_REPLAYS;
}

void kit_life_insert(struct kit_life *life, uint32_t at, struct kit_life_step step) {
    if (life->count < KIT_LIFE_STEPS) {
        memmove(life->steps + at + 1, life->steps + at, (life->count++ - at) * sizeof step);
        life->steps[at] = step;
    }
}

void kit_life_remove(struct kit_life *life, uint32_t at, uint32_t count) {
    life->count -= count;
    memmove(life->steps + at, life->steps + at + count, (life->count - at) * sizeof *life->steps);
}
