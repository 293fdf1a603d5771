/* What S3 says as XML, read in each way. A page of names is in order, lies behind the name that was
 * asked from, and leads on if there is more; written anew it reads back as the same. */
#include "fuzz/fuzz.h"

#include "sim/zeebe/store/aws_sign.h"
#include "sim/zeebe/store/s3_xml.h"

static void check_page(const struct s3_page *page, const char *after) {
    for (uint32_t i = 0; i < page->count; i++) {
        FUZZ_CHECK(strcmp(page->names[i], after) > 0);
        FUZZ_CHECK(i == 0 || strcmp(page->names[i], page->names[i - 1]) >= 0);
    }
}

static void check_written(const struct s3_page *page) {
    size_t size = 256;
    for (uint32_t i = 0; i < page->count; i++) {
        size += 3 * strlen(page->names[i]) + 64;
    }
    char *xml = malloc(size);
    struct s3_page again;
    FUZZ_CHECK(xml != NULL);
    size_t len = (size_t)snprintf(xml, size, "<ListBucketResult><EncodingType>url</EncodingType>"
                                             "<IsTruncated>%s</IsTruncated>",
                                  page->more ? "true" : "false");
    for (uint32_t i = 0; i < page->count; i++) {
        len += (size_t)snprintf(xml + len, size - len, "<Contents><Key>");
        FUZZ_CHECK(aws_encode(xml + len, size - len, page->names[i], 1));
        len += strlen(xml + len);
        len += (size_t)snprintf(xml + len, size - len, "</Key></Contents>");
    }
    len += (size_t)snprintf(xml + len, size - len, "</ListBucketResult>");
    FUZZ_CHECK(s3_read_list(xml, len, "", &again));
    FUZZ_CHECK(again.count == page->count && again.more == page->more);
    for (uint32_t i = 0; i < page->count; i++) {
        FUZZ_CHECK(strcmp(again.names[i], page->names[i]) == 0);
    }
    s3_page_free(&again);
    free(xml);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct wg_bytes input = wg_bytes_of(data, size);
    char after[9] = "";
    struct s3_page page;
    struct s3_error error;
    char id[S3_UPLOAD_ID];
    struct wg_bytes name = fuzz_take(&input, fuzz_byte(&input) % sizeof after);
    for (uint32_t i = 0; i < name.len; i++) {
        after[i] = (char)(name.ptr[i] == 0 ? 'x' : name.ptr[i]);
    }
    bool good = s3_read_list(input.ptr, input.len, after, &page);
    FUZZ_CHECK(!good || !page.more || page.count > 0);
    check_page(&page, after);
    if (good) {
        check_written(&page);
    }
    s3_page_free(&page);
    s3_read_error(input.ptr, input.len, &error);
    FUZZ_CHECK(memchr(error.code, 0, sizeof error.code) != NULL);
    FUZZ_CHECK(memchr(error.message, 0, sizeof error.message) != NULL);
    FUZZ_CHECK(!s3_read_upload(input.ptr, input.len, id) || (id[0] != 0 && error.code[0] == 0));
    return 0;
}
