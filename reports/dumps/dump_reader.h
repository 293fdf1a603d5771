/* Finds the records in whatever a tool has printed, in one pass: JSON in any envelope, log lines,
 * container logs, CSV and other tables. `waggle audit`, `waggle record encode` and `sink.contents`
 * all read through it. */
#ifndef WG_REPORTS_DUMPS_DUMP_READER_H
#define WG_REPORTS_DUMPS_DUMP_READER_H

#include "reports/dumps/json_cursor.h"

#define WG_DUMP_UNKNOWN INT64_MIN

/* In what a record came. The first three tell the order of arrival, the last two are the log. */
enum wg_shape {
    WG_SHAPE_LINES,
    WG_SHAPE_KAFKA,
    WG_SHAPE_BULK,
    WG_SHAPE_HITS,
    WG_SHAPE_ROWS,
    WG_SHAPE_ZDB,
    WG_SHAPE_JOURNAL,
    WG_SHAPES
};
enum wg_copy_type { WG_COPY_OTHER, WG_COPY_EVENT, WG_COPY_COMMAND, WG_COPY_REJECTION };

struct wg_dump_record {
    int64_t partition, position, key, timestamp, sequence; /* or WG_DUMP_UNKNOWN */
    uint64_t line;
    enum wg_shape shape;
    enum wg_copy_type record_type;
    uint16_t value_type, intent, store; /* from `intern`; the store is an index or a topic */
    uint64_t document; /* what tells it from others in its store: an ID, an offset; 0 = nothing */
    int64_t version;   /* of the document; 0 = unknown */
    int64_t lane;      /* the partition of its topic */
    bool is_in_table;  /* whose rows may be sorted in any way */
    bool has_inexact_number; /* key or sequence is written as a fraction or with an exponent */
    text_view json;          /* with `keeps_json`; empty if the dump has only some fields */
};

/* One response of a search engine. */
struct wg_dump_search {
    uint64_t line, hits;
    int64_t total;       /* of all pages; -1 = unknown */
    bool has_more;       /* the total is a lower bound */
    const char *failure; /* why hits are missing, or NULL; constant text */
};

/* The callbacks that return a bool end the reading with false. */
struct wg_dump_consumer {
    void *ctx;
    bool (*record)(void *ctx, const struct wg_dump_record *record);
    /* Called at most once for a line. `why` is constant text. */
    bool (*malformed)(void *ctx, uint64_t line, const char *why);
    /* The rest is not read: no record has come for too long, or it would take a guess at the
     * encoding or the line ends. May be NULL. */
    void (*gave_up)(void *ctx, uint64_t line, const char *why);
    void (*search)(void *ctx, const struct wg_dump_search *search);    /* may be NULL */
    uint16_t (*intern)(void *ctx, const char *name, size_t len);       /* may be NULL */
    bool keeps_json;
    size_t largest_json; /* a longer value ends the reading; 0 = 1 GiB */
    /* Any object that is no envelope is a record, and may continue over any line break. */
    bool accepts_any_object;
};

#define WG_DUMP_NO_RECORDS "it contains no records"

/* The text is UTF-8 without a byte order mark. Returns whether it has a complete JSON list. */
bool wg_dump_read(struct wg_byte_source source, const struct wg_dump_consumer *consumer);
/* The same for the list of what an exporter stored. Its documents have any layout, so an object
 * with a partition and a position is a record, whatever else it holds. */
void wg_dump_read_listing(struct text *text, const struct wg_dump_consumer *consumer);

#endif
