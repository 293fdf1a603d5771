/* Packs findings into one buffer (findings.h, subject.h). */
#include "sim/judges/stored.h"
#include "sim/storage_checks/subject.h"

void sim_findings_add(struct sim_findings *findings, struct sim_finding finding, const char *text) {
    finding.text_bytes = (uint32_t)strlen(text) + 1;
    text_put(&findings->bytes, (text_view){(const char *)&finding, sizeof finding});
    text_put(&findings->bytes, (text_view){text, finding.text_bytes});
}

/* Old recordings have several kinds of mismatch, each with its own numbers. */
static void renumber(struct sim_finding *finding) {
    static const enum sim_mismatch first[] = {
        [SIM_FOUND_LINES_MISSING] = SIM_MISMATCH_LINES_MISSING,
        [SIM_FOUND_LINES_EXTRA] = SIM_MISMATCH_LINES_EXTRA,
        [SIM_FOUND_COLLISION] = SIM_MISMATCH_COLLISION,
        [SIM_FOUND_DEPENDENCE] = SIM_DEPENDS_ON_PARTITIONS,
        [SIM_FOUND_CONTRADICTION] = SIM_CONTRADICTS_COMPLETENESS};
    if (finding->kind < sizeof first / sizeof *first && first[finding->kind] != 0) {
        finding->number = (int64_t)(first[finding->kind] + (uint64_t)finding->number);
        finding->kind = SIM_FOUND_MISMATCH;
    }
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
    renumber(ret_finding);
    return text;
}

void sim_subject_find(const struct sim_subject *subject, enum sim_finding_kind kind, int64_t number,
                      const char *text) {
    struct sim_finding finding = {.kind = kind, .exporter = subject->index, .number = number};
    char *masked = sim_must_copy(text);
    sim_secrets_mask_text(subject->scenario->secrets, masked);
    sim_findings_add(subject->findings, finding, masked);
    free(masked);
}

#define FIND_FORMATTED(subject, kind, number, format)                                              \
    struct text text = {0};                                                                        \
    va_list arguments;                                                                             \
    va_start(arguments, format);                                                                   \
    text_vformat(&text, format, arguments);                                                        \
    va_end(arguments);                                                                             \
    sim_subject_find(subject, kind, number, text_terminate(&text));                                \
    text_free(&text)

void sim_find_place(const struct sim_subject *subject, const struct sim_place *place) {
    char lines[sizeof *place];
    snprintf(lines, sizeof lines, "%s\n%s\n%s\n%s\n%s\n%s", place->table, place->key, place->column,
             place->example, place->field, place->role);
    sim_subject_find(subject, SIM_FOUND_PLACE, place->rows, lines);
}

enum sim_outcome sim_violated(const struct sim_subject *subject, enum sim_mismatch how,
                              const struct sim_place *place, const char *format, ...) {
    if (place != NULL) {
        sim_find_place(subject, place);
    }
    FIND_FORMATTED(subject, SIM_FOUND_MISMATCH, how, format);
    return SIM_VIOLATED;
}

enum sim_outcome sim_unknown(const struct sim_subject *subject, enum sim_unchecked code,
                             const char *format, ...) {
    FIND_FORMATTED(subject, SIM_FOUND_STATE_NOT_CHECKED, code, format);
    return SIM_UNKNOWN;
}

enum sim_outcome sim_note(const struct sim_subject *subject, enum sim_finding_kind kind,
                          const char *format, ...) {
    FIND_FORMATTED(subject, kind, 0, format);
    return SIM_UNKNOWN;
}

struct sim_place sim_place_of(const struct sim_subject *subject, const char *table, wg_key key,
                              const char *column) {
    struct sim_place place = {0};
    sim_place_set(place.table, table, subject->scenario->secrets);
    sim_place_set(place.column, column, subject->scenario->secrets);
    snprintf(place.key, sizeof place.key, "%.0lld", (long long)key); /* empty for 0 */
    return place;
}

struct sim_place sim_finding_place(const struct sim_finding *finding, const char *text) {
    struct sim_place place = {.rows = (uint32_t)finding->number};
    char *const parts[] = {place.table, place.key, place.column, place.example, place.field};
    text_view rest = text_of(text);
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        text_view line = text_cut(&rest, '\n');
        snprintf(parts[i], SIM_PLACE_BYTES, "%.*s", TEXT_ARG(line));
    }
    snprintf(place.role, sizeof place.role, "%.*s", TEXT_ARG(rest));
    return place;
}
