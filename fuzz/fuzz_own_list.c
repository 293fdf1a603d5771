/* Bytes as an output folder's list of checksums: no name leaves the folder, and the valid lines
 * survive a round trip. */
#include "fuzz/fuzz.h"

#include "sim/os/own_list.h"

static void check_name(text_view name) {
    struct text path = {0};
    text_format(&path, "/%.*s/", TEXT_ARG(name));
    FUZZ_CHECK(name.len > 0 && name.ptr[0] != '/' && path.len == name.len + 2);
    FUZZ_CHECK(strstr(text_terminate(&path), "/../") == NULL && strchr(path.ptr, '\n') == NULL);
    text_free(&path);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    text_view rest = {(const char *)data, size};
    for (struct sim_own_line line, again; sim_own_list_next(&rest, &line);) {
        struct text written = {0};
        check_name(line.name);
        sim_own_list_add(&written, line);
        FUZZ_CHECK(memmem(data, size, written.ptr, written.len) != NULL);
        text_view copy = text_all(&written);
        FUZZ_CHECK(sim_own_list_next(&copy, &again) && copy.len == 0);
        FUZZ_CHECK(text_equal(again.name, line.name) && again.sum == line.sum &&
                   again.is_unfinished == line.is_unfinished);
        text_free(&written);
    }
    return 0;
}
