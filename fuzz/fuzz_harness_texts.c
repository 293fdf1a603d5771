/* What an exporter prints becomes part of cmocka's XML. The harness must leave valid UTF-8 without
 * control characters or the end of a CDATA section, and must not change plain text. */
#include "fuzz/fuzz.h"

#include "exporters/harness/internal.h"
#include "reports/text.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    char *text = wgh_must(strndup(size == 0 ? "" : (const char *)data, size));
    size_t len = strlen(text);
    wgh_make_printable(text);
    FUZZ_CHECK(strlen(text) == len && strstr(text, "]]>") == NULL);
    for (size_t at = 0; at < len; at += wg_utf8_length(text + at, len - at)) {
        bool is_plain = data[at] >= ' ' && data[at] < 0x80 && data[at] != ']';
        FUZZ_CHECK(wg_utf8_length(text + at, len - at) > 0);
        FUZZ_CHECK((uint8_t)text[at] >= ' ' || text[at] == '\n' || text[at] == '\t');
        FUZZ_CHECK((uint8_t)text[at] == data[at] || (text[at] == '?' && !is_plain));
    }
    free(text);
    return 0;
}
