/* Formats into phrases. */
#include "reports/phrase.h"

#include "reports/text.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

struct wg_phrase wg_phrase(const char *format, ...) {
    struct wg_phrase phrase;
    va_list args;
    va_start(args, format);
    vsnprintf(phrase.text, sizeof phrase.text, format, args);
    va_end(args);
    return phrase;
}

void wg_phrase_add(struct wg_phrase *phrase, const char *format, ...) {
    size_t used = strlen(phrase->text);
    va_list args;
    va_start(args, format);
    vsnprintf(phrase->text + used, sizeof phrase->text - used, format, args);
    va_end(args);
}

struct wg_phrase wg_sentence(const char *text) {
    struct wg_phrase phrase = wg_phrase("%s", text);
    if (text[0] >= 'a' && text[0] <= 'z') {
        phrase.text[0] = (char)(text[0] - 'a' + 'A');
    }
    return phrase;
}

const char *wg_joint(uint64_t i, uint64_t count) {
    return i == 0 ? "" : i + 1 == count ? " and " : ", ";
}

struct wg_phrase wg_count(uint64_t count) {
    struct wg_phrase phrase;
    wg_format_count(count, phrase.text, sizeof phrase.text);
    return phrase;
}

static uint64_t magnitude(int64_t number) {
    return number < 0 ? 0 - (uint64_t)number : (uint64_t)number;
}

struct wg_phrase wg_number(int64_t number) {
    return wg_phrase("%s%s", number < 0 ? "-" : "", wg_count(magnitude(number)).text);
}

struct wg_phrase wg_counted(uint64_t count, const char *noun) {
    return wg_phrase("%s %s%s", wg_count(count).text, noun, count == 1 ? "" : "s");
}

struct wg_phrase wg_size(uint64_t bytes) {
    struct wg_phrase phrase;
    wg_format_bytes(bytes, phrase.text, sizeof phrase.text);
    return phrase;
}

struct wg_phrase wg_span(int64_t ns) {
    static const struct {
        const char *name;
        uint64_t ns, below;
    } units[] = {{"us", 1000, 1000},
                 {"ms", 1000000, 1000},
                 {"s", 1000000000, 120},
                 {"min", 60000000000, 120},
                 {"h", 3600000000000, UINT64_MAX}};
    uint64_t span = magnitude(ns);
    size_t i = 0;
    while ((span + units[i].ns / 2) / units[i].ns >= units[i].below) {
        i++;
    }
    uint64_t tenths = (span + units[i].ns / 20) / (units[i].ns / 10);
    if (tenths < 100 && tenths % 10 != 0) {
        return wg_phrase("%" PRIu64 ".%" PRIu64 " %s", tenths / 10, tenths % 10, units[i].name);
    }
    return wg_phrase("%s %s", wg_count((span + units[i].ns / 2) / units[i].ns).text,
                     span == 0 ? "s" : units[i].name);
}

struct wg_phrase wg_clock(int64_t ns) {
    uint64_t s = magnitude(ns) / 1000000000;
    const char *sign = ns < 0 ? "-" : "";
    if (s < 3600) {
        return wg_phrase("%s%" PRIu64 ":%02" PRIu64, sign, s / 60, s % 60);
    }
    return wg_phrase("%s%" PRIu64 ":%02" PRIu64 ":%02" PRIu64, sign, s / 3600, s / 60 % 60, s % 60);
}

struct wg_phrase wg_clock_ms(int64_t ns) {
    return wg_phrase("%s.%03" PRIu64, wg_clock(ns).text, magnitude(ns) / 1000000 % 1000);
}

struct wg_phrase wg_spaced(const char *name) {
    struct wg_phrase phrase = wg_phrase("%s", name);
    for (char *at = strchr(phrase.text, '_'); at != NULL; at = strchr(at, '_')) {
        *at = ' ';
    }
    return phrase;
}
