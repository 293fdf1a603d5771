/* A record and a stored document, one on each side of the first line break: a document agrees with
 * itself, and a difference is described in valid UTF-8. */
#include "fuzz/fuzz.h"
#include "sim/exporter_host/isolation/lenient_json.h"
#include "sim/storage_checks/document_compare.h"

static void check_description(struct text *description) {
    json_t *string = json_stringn(text_terminate(description), description->len);
    FUZZ_CHECK(string != NULL && description->len > 0);
    json_decref(string);
    description->len = 0;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct sim_matchers none = {0};
    struct text description = {0};
    text_view document = {(const char *)data, size};
    text_view record = text_cut(&document, '\n');
    if (sim_document_compare(record, document, &none, NULL, &description) == SIM_DOCUMENT_DIFFERS) {
        check_description(&description);
    }
    sim_document_change(record, document, &none, NULL, &description);
    check_description(&description);
    FUZZ_CHECK(sim_document_compare(record, record, &none, NULL, &description) !=
               SIM_DOCUMENT_DIFFERS);
    text_free(&description);
    return 0;
}
