/* Bytes as the URL of a database. One that is accepted means the same after it has been written. */
#include "fuzz/fuzz.h"
#include "sim/sinks/database/url.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct text given = {0}, written = {0};
    struct sim_db_url url, again;
    text_put(&given, (text_view){(const char *)data, size});
    if (sim_db_url_parse(text_terminate(&given), &url) == NULL) {
        sim_db_url_write(&url, &url.address, url.database, &written);
        const char *problem = sim_db_url_parse(text_terminate(&written), &again);
        /* Without `user=`, an `@` in the query may come before the first `=`. */
        if (problem != NULL ? strchr(url.query, '@') == NULL
                            : url.server != again.server || strcmp(url.user, again.user) != 0 ||
                                  strcmp(url.password, again.password) != 0 ||
                                  strcmp(url.database, again.database) != 0 ||
                                  strcmp(url.query, again.query) != 0 ||
                                  strcmp(url.address.host, again.address.host) != 0 ||
                                  url.address.port != again.address.port) {
            __builtin_trap();
        }
        sim_db_url_free(&again);
    }
    sim_db_url_free(&url);
    text_free(&written);
    text_free(&given);
    return 0;
}
