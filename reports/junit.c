/* See junit.h. */
#include "reports/junit.h"

#include "reports/text.h"

#include <inttypes.h>
#include <string.h>

/* XML 1.0 has no way to write most control characters, and U+FFFE and U+FFFF are not characters. */
static bool is_allowed(const char *text, size_t length) {
    unsigned char c = (unsigned char)text[0];
    if (length == 1) {
        return c >= 0x20 || c == '\t' || c == '\n' || c == '\r';
    }
    return !(length == 3 && memcmp(text, "\xef\xbf\xbe", 3) == 0) &&
           !(length == 3 && memcmp(text, "\xef\xbf\xbf", 3) == 0);
}

static void put_text(const char *text, FILE *out) {
    size_t len = text == NULL ? 0 : strlen(text);
    for (size_t i = 0; i < len;) {
        size_t n = wg_utf8_length(text + i, len - i);
        if (n == 0 || !is_allowed(text + i, n)) {
            fputs("\xef\xbf\xbd", out);
        } else if (strchr("&<>\"'\n\r\t", text[i]) != NULL) {
            fprintf(out, "&#%d;", text[i]);
        } else {
            fwrite(text + i, 1, n, out);
        }
        i += n == 0 ? 1 : n;
    }
}

static void put_attribute(const char *name, const char *value, FILE *out) {
    if (value != nullptr) {
        fprintf(out, " %s=\"", name);
        put_text(value, out);
        fputc('"', out);
    }
}

static void put_time(int64_t ns, FILE *out) {
    fprintf(out, " time=\"%" PRId64 ".%03" PRId64 "\"", ns / 1000000000, ns / 1000000 % 1000);
}

static void put_counts(struct wg_junit_totals totals, FILE *out) {
    fprintf(out, " tests=\"%u\" failures=\"%u\" errors=\"%u\"", totals.tests, totals.failures,
            totals.errors);
}

/* Ends an element whose attributes have been written. */
static void put_content(const char *element, const char *text, FILE *out) {
    if (text == nullptr) {
        fputs("/>\n", out);
        return;
    }
    fputc('>', out);
    put_text(text, out);
    fprintf(out, "</%s>\n", element);
}

void wg_junit_count(struct wg_junit_totals *totals, enum wg_verdict verdict, int64_t wall_ns) {
    totals->tests++;
    totals->failures += verdict == WG_FAILED;
    totals->errors += verdict == WG_ERROR;
    totals->skipped += verdict == WG_SKIPPED;
    totals->wall_ns += wall_ns;
}

void wg_junit_begin(struct wg_junit_totals totals, FILE *out) {
    fputs("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"waggle\"", out);
    put_counts(totals, out);
    put_time(totals.wall_ns, out);
    fputs(">\n", out);
}

void wg_junit_begin_suite(const char *name, struct wg_junit_totals totals, FILE *out) {
    fputs("  <testsuite", out);
    put_attribute("name", name, out);
    put_counts(totals, out);
    fprintf(out, " skipped=\"%u\"", totals.skipped);
    put_time(totals.wall_ns, out);
    fputs(">\n", out);
}

void wg_junit_put(struct wg_junit_test test, FILE *out) {
    static const char *const elements[] = {[WG_PASSED] = "system-out",
                                           [WG_FAILED] = "failure",
                                           [WG_ERROR] = "error",
                                           [WG_SKIPPED] = "skipped"};
    const char *element = elements[test.verdict];
    fputs("    <testcase", out);
    put_attribute("classname", test.class_name, out);
    put_attribute("name", test.name, out);
    put_time(test.wall_ns, out);
    if (test.verdict == WG_PASSED && test.text == nullptr) {
        fputs("/>\n", out);
        return;
    }
    fprintf(out, ">\n      <%s", element);
    if (test.verdict == WG_FAILED || test.verdict == WG_ERROR) {
        put_attribute("type", test.type != nullptr ? test.type : element, out);
    }
    put_attribute("message", test.verdict != WG_PASSED ? test.message : nullptr, out);
    put_content(element, test.text, out);
    fputs("    </testcase>\n", out);
}

void wg_junit_end_suite(const char *output, FILE *out) {
    if (output != nullptr) {
        fputs("    <system-out", out);
        put_content("system-out", output, out);
    }
    fputs("  </testsuite>\n", out);
}

void wg_junit_end(FILE *out) {
    fputs("</testsuites>\n", out);
}
