/* The two engines differ only in retention: Elasticsearch has index lifecycle management (ILM),
 * named in the settings of an index; OpenSearch has index state management (ISM), a plugin whose
 * policies claim indices by patterns. */
#include "exporters/common/search_schema.h"

#include "exporters/common/dates.h"

#define ISM_POLICY "/_plugins/_ism/policies/%s"
#define PLAIN "abcdefghijklmnopqrstuvwxyz0123456789-_."

void schema_check_urls(struct exporter_args *args, const char *path, const char *urls) {
    for (const char *at = urls; *at != 0; at += strspn(at, ", ")) {
        if (strncmp(at, "http://", 7) != 0 && strncmp(at, "https://", 8) != 0 && *at != '$') {
            exporter_args_fail(
                args, "%s: expected a URL that begins with http:// or https://", path);
        }
        at += strcspn(at, ", ");
    }
}

void schema_check_name(struct exporter_args *args, const char *path, text_view name) {
    for (size_t i = 0; i < name.len; i++) {
        if (strchr(PLAIN, name.ptr[i]) == NULL || strchr("-_", name.ptr[0]) != NULL) {
            exporter_args_fail(args,
                               "%s: \"%.*s\" is not a valid index name: use lowercase letters and "
                               "digits, separated by - or .",
                               path, TEXT_ARG(name));
        }
    }
}

void schema_read_retention(struct exporter_args *args, json_t *object,
                           struct retention *retention) {
    json_t *keys = exporter_args_enter(args, object, "retention");
    int64_t ms = 0;
    exporter_args_bool(args, keys, "enabled", "retention.enabled", &retention->enabled);
    exporter_args_text(args, keys, "minimumAge", "retention.minimumAge", retention->minimum_age,
                       sizeof retention->minimum_age);
    exporter_args_text(args, keys, "policyName", "retention.policyName", retention->policy,
                       sizeof retention->policy);
    exporter_args_text(args, keys, "policyDescription", "retention.policyDescription",
                       retention->description, sizeof retention->description);
    exporter_args_leave(args, keys, "retention.");
    if (!date_parse_age(text_of(retention->minimum_age), &ms) ||
        strstr(retention->minimum_age, "ms") != NULL) {
        exporter_args_fail(
            args,
            "retention.minimumAge: expected a number followed by d, h, m or s, such as \"30d\"");
    }
    size_t plain = strspn(retention->policy, PLAIN "ABCDEFGHIJKLMNOPQRSTUVWXYZ");
    if (plain == 0 || retention->policy[plain] != 0) {
        exporter_args_fail(args, "retention.policyName: expected only letters, digits, -, _ and .");
    }
}

void schema_put_mapping(struct text *out, const char *fields, bool is_strict) {
    text_format(out, "\"dynamic\":%s,\"properties\":{", is_strict ? "\"strict\"" : "false");
    for (text_view rest = text_of(fields); rest.len > 0;) {
        text_view type = text_cut(&rest, ' ');
        text_view name = text_cut(&type, ':');
        if (text_is(name, "}")) {
            text_add(out, "}}");
            continue;
        }
        text_comma(out);
        text_add(out, "\"");
        text_put(out, name);
        if (text_is(type, "{")) {
            text_add(out, "\":{\"properties\":{");
        } else if (text_is(type, "stored")) {
            text_add(out, "\":{\"enabled\":false}");
        } else {
            text_add(out, "\":{\"type\":\"");
            text_put(out, type.len > 0 ? type : text_of("keyword"));
            text_add(out, "\"}");
        }
    }
}

void schema_put_settings(struct search_client *client, int64_t shards, int64_t replicas,
                         const struct retention *retention) {
    text_format(&client->body,
                "\"settings\":{\"number_of_shards\":%lld,\"number_of_replicas\":%lld",
                (long long)shards, (long long)replicas);
    if (retention != NULL && retention->enabled && !client->is_opensearch) {
        text_format(&client->body, ",\"index.lifecycle.name\":\"%s\"", retention->policy);
    }
    text_add(&client->body, "}");
}

bool schema_greet(struct search_client *client) {
    client_begin(client, "GET", "/");
    if (!client_send(client)) {
        return false;
    }
    client->is_opensearch =
        text_is(scan_path(client->answer, text_of("version.distribution")), "\"opensearch\"");
    return true;
}

bool schema_send(struct search_client *client) {
    bool done = client_send(client);
    if (done && (text_is(scan_get(client->answer, "acknowledged"), "false") ||
                 text_is(scan_get(client->answer, "failures"), "true"))) {
        client_fail(client, "%.*s", TEXT_ARG(client->answer));
        client_log(client, CLIENT_WARNING, "a schema change was not acknowledged");
    }
    return done;
}

/* False: nobody knows. An engine without the plugin answers 400, and has no policy. */
static bool get_ism_policy(struct search_client *client, const struct retention *retention,
                           bool *ret_exists) {
    client_begin(client, "GET", ISM_POLICY, retention->policy);
    *ret_exists = client_send(client);
    return *ret_exists || client->status == 400 || client->status == 404 ||
           (client->status == 403 && !retention->enabled);
}

static text_view first_of(text_view array) {
    struct scan item = scan_items(array);
    return scan_next(&item) ? item.value : TEXT_NONE;
}

static bool says_the_same(text_view policy, const struct retention *retention, text_view patterns) {
    text_view way = first_of(scan_get(first_of(scan_get(policy, "states")), "transitions"));
    return text_is(scan_text(scan_path(way, text_of("conditions.min_index_age"))),
                   retention->minimum_age) &&
           text_is(scan_text(scan_get(policy, "description")), retention->description) &&
           text_equal(scan_get(first_of(scan_get(policy, "ism_template")), "index_patterns"),
                      patterns);
}

static bool put_ism_policy(struct search_client *client, const struct retention *retention,
                           text_view patterns) {
    bool exists = false;
    if (!get_ism_policy(client, retention, &exists)) {
        return false;
    }
    if (exists && says_the_same(scan_get(client->answer, "policy"), retention, patterns)) {
        return true;
    }
    struct text *body = client_begin(client, "PUT", ISM_POLICY, retention->policy);
    if (exists) {
        text_format(&client->url, "?if_seq_no=%lld&if_primary_term=%lld",
                    (long long)scan_int_or(scan_get(client->answer, "_seq_no"), 0),
                    (long long)scan_int_or(scan_get(client->answer, "_primary_term"), 1));
    }
    text_add(body, "{\"policy\":{\"description\":\"");
    text_escaped(body, text_of(retention->description));
    text_format(body,
                "\",\"default_state\":\"initial\",\"states\":["
                "{\"name\":\"initial\",\"actions\":[],\"transitions\":"
                "[{\"state_name\":\"delete\",\"conditions\":{\"min_index_age\":\"%s\"}}]},"
                "{\"name\":\"delete\",\"actions\":[{\"delete\":{}}],\"transitions\":[]}],"
                "\"ism_template\":[{\"index_patterns\":%.*s,\"priority\":1}]}}",
                retention->minimum_age, TEXT_ARG(patterns));
    return client_send(client) || client->status == 409; /* another partition was faster */
}

bool schema_put_policy(struct search_client *client, const struct retention *retention,
                       const char *indices) {
    if (!retention->enabled) {
        return true;
    }
    if (!client->is_opensearch) {
        text_format(client_begin(client, "PUT", "/_ilm/policy/%s", retention->policy),
                    "{\"policy\":{\"phases\":{\"delete\":"
                    "{\"min_age\":\"%s\",\"actions\":{\"delete\":{}}}}}}",
                    retention->minimum_age);
        return schema_send(client);
    }
    struct text patterns = {.ptr = NULL};
    for (text_view rest = text_of(indices); rest.len > 0;) {
        text_view pattern = text_cut(&rest, ',');
        text_format(&patterns, "%s\"%.*s\"%s", patterns.len == 0 ? "[" : "", TEXT_ARG(pattern),
                    rest.len == 0 ? "]" : ",");
    }
    bool done = put_ism_policy(client, retention, text_all(&patterns));
    text_free(&patterns);
    return done;
}

static bool remove_ism_policy(struct search_client *client, const struct retention *retention,
                              const char *indices) {
    bool exists = false;
    bool is_known = get_ism_policy(client, retention, &exists);
    if (!exists) {
        return is_known;
    }
    client_begin(client, "POST", "/_plugins/_ism/remove/%s", indices);
    if (!schema_send(client)) {
        return false;
    }
    client_begin(client, "DELETE", ISM_POLICY, retention->policy);
    return client_send(client) || client->status == 404;
}

void schema_begin_policy_setting(struct search_client *client, const struct retention *retention,
                                 const char *indices) {
    const char *quote = retention->enabled ? "\"" : "";
    text_format(client_begin(client, "PUT", "/%s/_settings?allow_no_indices=true", indices),
                "{\"index\":{\"lifecycle\":{\"name\":%s%s%s}}}", quote,
                retention->enabled ? retention->policy : "null", quote);
}

bool schema_apply_policy(struct search_client *client, const struct retention *retention,
                         const char *indices) {
    if (client->is_opensearch && !retention->enabled) {
        return remove_ism_policy(client, retention, indices);
    }
    if (client->is_opensearch) {
        text_format(client_begin(client, "POST", "/_plugins/_ism/add/%s", indices),
                    "{\"policy_id\":\"%s\"}", retention->policy);
    } else {
        schema_begin_policy_setting(client, retention, indices);
    }
    return schema_send(client);
}
