/* Packs findings into one buffer (findings.h). */
#include "sim/exporter_host/storage_checks/findings.h"

void sim_findings_add(struct sim_findings *findings, struct sim_finding finding, const char *text) {
    finding.text_bytes = (uint32_t)strlen(text) + 1;
    text_put(&findings->bytes, (text_view){(const char *)&finding, sizeof finding});
    text_put(&findings->bytes, (text_view){text, finding.text_bytes});
}

const char *sim_findings_next(const struct sim_findings *findings, size_t *offset,
                              struct sim_finding *ret_finding) {
    size_t left = findings->bytes.len - *offset;
    if (left <= sizeof *ret_finding) {
        return NULL;
    }
    memcpy(ret_finding, findings->bytes.ptr + *offset, sizeof *ret_finding);
    const char *text = findings->bytes.ptr + *offset + sizeof *ret_finding;
    size_t bytes = ret_finding->text_bytes;
    if (bytes == 0 || bytes > left - sizeof *ret_finding || text[bytes - 1] != '\0') {
        return NULL; /* a damaged recording */
    }
    *offset += sizeof *ret_finding + bytes;
    return text;
}
