/* What exporters set up in a search engine: mappings, settings and retention. */
#ifndef WG_EXPORTERS_SEARCH_SCHEMA_H
#define WG_EXPORTERS_SEARCH_SCHEMA_H

#include "exporters/common/args.h"
#include "exporters/common/search_client.h"

#define SCHEMA_NAME_BYTES 100

struct retention {
    bool enabled;
    char minimum_age[16], policy[SCHEMA_NAME_BYTES], description[200];
};

/* "retention" of that object. */
void schema_read_retention(struct exporter_args *args, json_t *object, struct retention *retention);
void schema_check_urls(struct exporter_args *args, const char *path, const char *urls);
/* An error unless it can be part of the name of an index. */
void schema_check_name(struct exporter_args *args, const char *path, text_view name);

/* The members of a mapping, whose "properties" stay open for more. Fields are "name:type"
 * with spaces between them: no type is keyword, "stored" is not indexed, "name:{ ... }" an object.
 */
void schema_put_mapping(struct text *out, const char *fields, bool is_strict);
/* "settings":{...}; `retention` may be NULL. */
void schema_put_settings(struct search_client *client, int64_t shards, int64_t replicas,
                         const struct retention *retention);

/* Asks which of the two engines it is. */
bool schema_greet(struct search_client *client);
/* client_send, with a warning for a change that not all nodes have acknowledged. */
bool schema_send(struct search_client *client);
/* Makes or updates the policy, if it is enabled. `indices`: patterns with commas between them. */
bool schema_put_policy(struct search_client *client, const struct retention *retention,
                       const char *indices);
/* Puts the indices that there are under the policy, or frees them of it. */
bool schema_apply_policy(struct search_client *client, const struct retention *retention,
                         const char *indices);
/* Its request for Elasticsearch, which the caller sends. */
void schema_begin_policy_setting(struct search_client *client, const struct retention *retention,
                                 const char *indices);

#endif
