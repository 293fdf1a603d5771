/* See dump_input.h. */
#include "reports/audit/dump_input.h"

#include "reports/audit/audit_report.h"
#include "reports/audit/rounding.h"

#define SEARCH_WINDOW 10000u /* Elasticsearch's default limit */

static struct wg_audit_file *current_file(struct wg_audit *audit) {
    return &audit->files[audit->file_count - 1];
}

static bool can_continue(const struct wg_audit *audit) { return audit->error.text[0] == '\0'; }

/* --- records ---------------------------------------------------------------------------------- */

static bool take_malformed(void *ctx, uint64_t line, const char *why) {
    wg_audit_broken(ctx, line, why);
    return can_continue(ctx);
}

static void give_up(void *ctx, uint64_t line, const char *why) {
    struct wg_audit *audit = ctx;
    audit->error =
        wg_phrase("%s: %s", wg_audit_place_phrase(audit, wg_audit_place(audit, line)).text, why);
}

static uint16_t intern(void *ctx, const char *name, size_t len) {
    return wg_audit_number(ctx, name, len);
}

static bool take_record(void *ctx, const struct wg_dump_record *record) {
    struct wg_audit *audit = ctx;
    struct wg_audit_file *file = current_file(audit);
    bool is_unplaced = record->partition == WG_DUMP_UNKNOWN && record->shape == WG_SHAPE_ZDB;
    if (record->position < 0) {
        return take_malformed(audit, record->line,
                              "the record has no position that is a non-negative integer");
    }
    if (!is_unplaced && (record->partition < 1 || record->partition >= WG_AUDIT_PARTITIONS)) {
        return take_malformed(audit, record->line, "the record has no partitionId from 1 to 8191");
    }
    struct wg_copy copy = {
        .position = record->position,
        .key = record->key,
        .timestamp = record->timestamp,
        .sequence = record->sequence,
        .document = record->document,
        .version =
            record->version > 0 && record->version <= UINT32_MAX ? (uint32_t)record->version : 0,
        .partition = is_unplaced ? 0 : (uint16_t)record->partition,
        .value_type = record->value_type,
        .intent = record->intent,
        .store = record->store,
        .record_type = (uint8_t)record->record_type,
        .shape = (uint8_t)record->shape};
    wg_rounding_observe(&file->rounding, record->key);
    wg_rounding_observe(&file->rounding, record->sequence);
    file->rounding.has_unreadable |= record->has_inexact_number;
    wg_audit_add(audit, copy, record->line, record->is_in_table ? WG_AUDIT_NO_ORDER : record->lane);
    return can_continue(audit);
}

/* --- searches --------------------------------------------------------------------------------- */

static void note_incomplete(struct wg_audit *audit, struct wg_place place, struct wg_phrase why) {
    if (audit->incomplete.text[0] == '\0') {
        audit->incomplete = wg_phrase("the search at %s was incomplete: %s",
                                      wg_audit_place_phrase(audit, place).text, why.text);
    }
}

static bool is_complete(const struct wg_audit_pages *pages) {
    return pages->hits >= pages->total && (!pages->has_more || pages->has_short_page);
}

static void end_pages(struct wg_audit *audit) {
    const struct wg_audit_pages *pages = &audit->pages;
    if (!is_complete(pages)) {
        note_incomplete(audit, pages->place,
                        wg_phrase("the files have %s, but it found %s%s",
                                  wg_counted(pages->hits, "hit").text,
                                  pages->has_more ? "at least " : "", wg_count(pages->total).text));
    }
    audit->pages = (struct wg_audit_pages){0};
}

/* The pages of one search follow each other. Their totals differ a little if the index grows.
 * A page with far more hits than are left belongs to another search with a similar total. */
static void take_page(struct wg_audit *audit, const struct wg_dump_search *search,
                      struct wg_place place) {
    struct wg_audit_pages *pages = &audit->pages;
    uint64_t total = (uint64_t)search->total;
    uint64_t difference = total > pages->total ? total - pages->total : pages->total - total;
    bool is_surplus =
        !search->has_more && search->hits > 0 && pages->hits + search->hits > total + total / 100;
    if (difference > pages->total / 10 || is_surplus || (is_complete(pages) && search->hits > 0)) {
        end_pages(audit);
        pages->place = place;
    }
    pages->has_short_page = search->hits < pages->largest;
    pages->largest = search->hits > pages->largest ? search->hits : pages->largest;
    pages->hits += search->hits;
    pages->total = total;
    pages->has_more = search->has_more;
}

static void take_search(void *ctx, const struct wg_dump_search *search) {
    struct wg_audit *audit = ctx;
    struct wg_place place = wg_audit_place(audit, search->line);
    if (search->failure != NULL) {
        note_incomplete(audit, place, wg_phrase("%s", search->failure));
    }
    if (search->total >= 0) {
        current_file(audit)->has_total = true;
        take_page(audit, search, place);
    }
}

void wg_audit_end_searches(struct wg_audit *audit) {
    end_pages(audit);
    for (uint32_t i = 0; i < audit->file_count; i++) {
        if (audit->copies[WG_SHAPE_HITS] == SEARCH_WINDOW &&
            audit->files[i].copies == SEARCH_WINDOW && !audit->files[i].has_total &&
            (audit->files[i].shapes >> WG_SHAPE_HITS & 1) != 0) {
            audit->incomplete = wg_phrase("the search in %.400s was probably incomplete: it has "
                                          "10,000 hits, which is the default limit of a search",
                                          audit->files[i].path);
        }
    }
}

void wg_audit_read_dump(struct wg_audit *audit, struct wg_byte_source source) {
    struct wg_dump_consumer consumer = {.ctx = audit,
                                        .record = take_record,
                                        .malformed = take_malformed,
                                        .gave_up = give_up,
                                        .search = take_search,
                                        .intern = intern};
    bool has_list = wg_dump_read(source, &consumer);
    current_file(audit)->has_list = has_list;
}
