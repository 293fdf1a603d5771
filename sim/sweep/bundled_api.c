/* See bundled_api.h. A broker loads classes from an exporter's JAR first. With a bundled API, the
 * exporter then implements another `Exporter` than the broker's. The Java host prefers its own
 * copy, so no run would show this. */
#include "sim/sweep/bundled_api.h"

#include <fcntl.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define API_CLASS "io/camunda/zeebe/exporter/api/Exporter.class"

/* An entry of a ZIP file's central directory, in which names are never compressed. */
#define ENTRY_SIGNATURE "PK\1\2"
enum { NAME_LENGTH_AT = 28, NAME_AT = 46 };

static bool has_entry(const unsigned char *zip, size_t size, const char *name) {
    size_t len = strlen(name);
    for (size_t from = NAME_AT; from < size;) {
        const unsigned char *found = memmem(zip + from, size - from, name, len);
        if (found == NULL) {
            break;
        }
        const unsigned char *entry = found - NAME_AT;
        if (memcmp(entry, ENTRY_SIGNATURE, strlen(ENTRY_SIGNATURE)) == 0 &&
            (size_t)(entry[NAME_LENGTH_AT] | entry[NAME_LENGTH_AT + 1] << 8) == len) {
            return true;
        }
        from = (size_t)(found - zip) + len;
    }
    return false;
}

static bool bundles_api(const char *jar) {
    struct stat info;
    int fd = open(jar, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0) {
        return false; /* the start of the exporter reports that */
    }
    size_t size = fstat(fd, &info) == 0 ? (size_t)info.st_size : 0;
    void *zip = mmap(NULL, size, PROT_READ, MAP_PRIVATE, fd, 0);
    close(fd);
    if (zip == MAP_FAILED) {
        return false;
    }
    bool found = has_entry(zip, size, API_CLASS);
    munmap(zip, size);
    return found;
}

void cli_warn_about_bundled_api(const struct sim_scenario *scenario) {
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        const struct sim_exporter_options *exporter = &scenario->exporters[i];
        json_t *program =
            exporter->bound_args_json == NULL ? NULL : json_loads(exporter->program_json, 0, NULL);
        const char *jar = json_string_value(json_object_get(program, "jarPath"));
        if (jar != NULL && bundles_api(jar)) {
            fprintf(stderr,
                    "waggle: warning: exporter %s: %s bundles the exporter API. Waggle ignores "
                    "that copy, but a real broker can fail with ClassCastException; give "
                    "zeebe-exporter-api the scope `provided`\n",
                    exporter->id, jar);
        }
        json_decref(program);
    }
}
