/* Any text as a dump: it is audited and reported, and the report is the same however the text is
 * cut into reads and however little memory there is for sorting. */
#include "fuzz/fuzz.h"

#include "reports/audit/audit_report.h"
#include "reports/audit/dump_reader.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

struct dump {
    const uint8_t *data;
    size_t size, piece;
};

static size_t read_piece(void *ctx, char *out, size_t most) {
    struct dump *text = ctx;
    size_t len = text->size < text->piece ? text->size : text->piece;
    len = len < most ? len : most;
    memcpy(out, text->data, len);
    text->data += len;
    text->size -= len;
    return len;
}

static char *reports_of(struct dump text, size_t sort_bytes) {
    struct wg_audit *audit =
        wg_audit_new(&(struct wg_audit_options){P_tmpdir, sort_bytes, 0, text.size % 2 == 1});
    wg_audit_begin_file(audit, "dump");
    wg_audit_read_dump(audit, (struct wg_byte_source){read_piece, &text});
    wg_audit_end_file(audit);
    FUZZ_CHECK(wg_audit_conclude(audit) && audit->records <= audit->files->copies);
    char *reports = NULL;
    size_t len;
    FILE *out = open_memstream(&reports, &len);
    wg_audit_json(audit, "0", out);
    fflush(out);
    json_t *parsed = json_loadb(reports, len, 0, NULL);
    FUZZ_CHECK(json_object_size(json_object_get(parsed, "findings")) == WG_AUDIT_KINDS);
    json_decref(parsed);
    wg_audit_text(audit, out);
    wg_audit_html(audit, "0", out);
    fclose(out);
    wg_audit_free(audit);
    return reports;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    if (size == 0) {
        return 0;
    }
    char *at_once = reports_of((struct dump){data, size, size}, size * 4 + 1024);
    char *in_pieces = reports_of((struct dump){data, size, 1 + size % 13}, size / 8 + 512);
    FUZZ_CHECK(strcmp(at_once, in_pieces) == 0);
    free(at_once);
    free(in_pieces);
    return 0;
}
