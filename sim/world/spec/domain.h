/* The values that a broker can write into each field of a record (docs/reference/generator.md).
 * Whatever makes or changes records must stay within them, or it may blame a correct exporter. */
#ifndef SIM_SPEC_DOMAIN_H
#define SIM_SPEC_DOMAIN_H

#include "sim/base/text.h"

#include <jansson.h>

#define SIM_LAST_TIMESTAMP_MS INT64_C(253402300799999) /* the end of the year 9999 */

enum sim_syntax {
    SIM_SYNTAX_ANY,     /* limited only by the field's type in the protocol */
    SIM_SYNTAX_JSON,    /* a user's document, in which names have no meaning for the broker */
    SIM_SYNTAX_DERIVED, /* a constant, an index or the like: never make one up */
    SIM_SYNTAX_FILE,    /* Base64 of a deployed file or of its checksum: never make one up */
    SIM_SYNTAX_NUMBER,
    SIM_SYNTAX_KEY,
    SIM_SYNTAX_TEXT,
    SIM_SYNTAX_NOT_BLANK,
    SIM_SYNTAX_XML_TEXT,
    SIM_SYNTAX_XML_ID,
    SIM_SYNTAX_TENANT_ID,
    SIM_SYNTAX_IDENTITY_ID,
    SIM_SYNTAX_TAG,
    SIM_SYNTAX_DATE_TIME /* ISO 8601 with an offset, and perhaps a zone in brackets */
};

/* Whether a field can differ between the events of one entity. */
enum sim_mutability { SIM_MUTABLE, SIM_CHANGED_BY_MIGRATION, SIM_IMMUTABLE };

struct sim_domain {
    enum sim_syntax syntax;
    enum sim_mutability mutability;
    int64_t min, max;     /* of a number. For a text, `max` counts characters, and 0 = no limit */
    int64_t max_in_events; /* the broker cuts a command's text to this length; 0 = it does not */
    bool is_required;     /* in events; otherwise -1 or "" can stand for no value */
    bool is_payload;      /* clients choose it freely, and no deployed model contains it */
    bool is_cluster_wide; /* a key that all partitions share, such as that of a definition */
    const char *source;   /* the field that a key usually equals, or the ID that a file contains */
    const char *ordinary; /* a usual text; `#` stands for a number, or in a file for the ID */
};

/* `value_type` is a name such as "JOB", or "" for what all types have in common. `path` is as in
 * the exported JSON, without indexes: "timestamp", "value.tenantId" or "value.jobs.worker". */
struct sim_domain sim_domain_of(const char *value_type, const char *path);
/* The same for a direct member of the record's value. */
struct sim_domain sim_domain_of_member(const char *value_type, text_view name);
/* Whether only the broker sets a header with this name. */
bool sim_is_reserved_header(const char *name);

/* For an array, ask about each element. */
bool sim_domain_has(const struct sim_domain *domain, const json_t *value);
bool sim_domain_has_number(const struct sim_domain *domain, int64_t number);
bool sim_domain_has_text(const struct sim_domain *domain, text_view text);
/* Whether a new value may be chosen without regard to other fields and records' keys. */
bool sim_domain_is_free(const struct sim_domain *domain);
/* Returns a new reference to `value`, to the nearest number in range, or to the text cut to the
 * maximum length. NULL if none of them is in the domain, or if that is not free. */
json_t *sim_domain_fit(const struct sim_domain *domain, json_t *value);
/* Cuts the texts in the value of an event as a broker does. */
void sim_domain_cut_event(const char *value_type, json_t *value);
/* Unusual texts of a restricted syntax, the mildest first; NULL after the last one. */
const char *sim_domain_edge(const struct sim_domain *domain, uint32_t index);

/* Checks a record in exported JSON. If it fails, `ret_path` is the first field outside its domain.
 */
bool sim_record_is_in_domains(const json_t *record, struct text *ret_path);

#endif
