/* Checker search-layout, for indices: their names, shards, replicas, aliases and mappings when they
 * are created, and their retention whenever the exporter writes. An exporter leaves other indices
 * alone. */
#include "sim/sinks/search_checks/layout.h"

/* Fields that importers and web applications filter or sort by, and those with user data. */
/* NOLINTNEXTLINE(clang-analyzer-optin.performance.Padding): members are grouped by meaning */
static const struct {
    bool is_camunda;
    const char *families, *path;
    enum search_type type;
} fields[] = {
    {false, "*", "partitionId", SEARCH_INTEGER},
    {false, "*", "position", SEARCH_LONG},
    {false, "*", "sequence", SEARCH_LONG},
    {false, "*", "key", SEARCH_LONG},
    {false, "*", "timestamp", SEARCH_DATE},
    {false, "*", "intent", SEARCH_KEYWORD},
    {false, "*", "recordType", SEARCH_KEYWORD},
    {false, "*", "valueType", SEARCH_KEYWORD},
    {false, "job,process-instance,incident,variable,user-task,timer", "value.processInstanceKey",
     SEARCH_LONG},
    {false, "job,process-instance,incident,variable,process", "value.bpmnProcessId",
     SEARCH_KEYWORD},
    {false, "*", "value.variables", SEARCH_UNINDEXED},
    {false, "*", "value.customHeaders", SEARCH_UNINDEXED},
    {true, "*", "partitionId", SEARCH_INTEGER},
    {true, "*", "position", SEARCH_LONG},
    {true, "*", "key", SEARCH_LONG},
    {true, "*", "bpmnProcessId", SEARCH_KEYWORD},
    {true, "*", "tenantId", SEARCH_KEYWORD},
    {true, "*,-operate-process-*", "processInstanceKey", SEARCH_LONG},
    {true, "*,-*-variable-*,-*-queue-*", "state", SEARCH_KEYWORD},
    {true, "*-list-view-*,*-flownode-*", "startDate", SEARCH_DATE},
    {true, "*-list-view-*,*-flownode-*", "endDate", SEARCH_DATE},
    {true, "*-list-view-*,*-flownode-*", "incident", SEARCH_BOOLEAN},
    {true, "*-list-view-*", "joinRelation", SEARCH_JOIN},
    {true, "*", "fullValue", SEARCH_UNINDEXED},
    {true, "*", "customHeaders", SEARCH_UNINDEXED},
};

static bool has_path(const struct search_layout *layout, const char *pattern) {
    return search_name_fits(text_of(pattern), text_of(layout->request->path));
}

/* --- retention -------------------------------------------------------------------------------- */

/* The age at which the search engine will delete the index; -1 = never. */
static int64_t lifetime_of(const struct search_engine *engine, const struct search_index *index) {
    const struct search_entry *policy = search_entry_named(
        engine, engine->options->is_opensearch ? SEARCH_ISM_POLICY : SEARCH_ILM_POLICY,
        text_all(&index->policy));
    return policy == NULL ? -1 : policy->age_ms;
}

static void check_policy(struct search_layout *layout, const struct search_index *index,
                         const struct layout_name *name) {
    const struct layout_plan *plan = &layout->sender->plan;
    int64_t wanted_ms = name->is_dated ? plan->age_ms : -1;
    int64_t found_ms = lifetime_of(layout->engine, index);
    if (wanted_ms < 0 && found_ms >= 0) {
        layout_report(layout, "retention-not-wanted",
                      "leaves %.*s under the policy %.*s, which will delete it, although %s",
                      TEXT_ARG(index->name), TEXT_ARG(index->policy),
                      name->is_dated ? "retention is disabled" : "it is not an archive");
    } else if (wanted_ms >= 0 && found_ms < 0) {
        layout_report(layout, "retention-missing",
                      "has retention enabled, but no policy will delete %.*s",
                      TEXT_ARG(index->name));
    } else if (wanted_ms != found_ms ||
               (wanted_ms >= 0 && !text_equal(text_all(&index->policy), plan->policy))) {
        layout_report(layout, "retention-differs",
                      "leaves %.*s under the policy %.*s of %lld s, but its arguments ask for %.*s "
                      "of %lld s",
                      TEXT_ARG(index->name), TEXT_ARG(index->policy), (long long)(found_ms / 1000),
                      TEXT_ARG(plan->policy), (long long)(wanted_ms / 1000));
    }
}

static void check_all_policies(struct search_layout *layout) {
    struct layout_name name;
    for (const struct search_index *index = layout->engine->indices; index != NULL;
         index = index->next) {
        bool has_no_template = index->copied_by != 0 || !layout->sender->plan.creates_schema;
        bool may_follow = has_no_template && index->created_at >= layout->request->opened_at;
        if (!may_follow &&
            layout_parse_name(&layout->sender->plan, text_all(&index->name), &name)) {
            check_policy(layout, index, &name);
        }
    }
}

/* An archive that a reindex has created needs its policy before the originals are deleted, because
 * the move is not repeated after that. */
static void check_archive_policy(struct search_layout *layout, const struct layout_writer *writer) {
    const struct search_index *index =
        search_index_named(layout->engine, text_all(&writer->archive));
    struct layout_name name;
    if (index != NULL && index->copied_by == layout->request->partition &&
        layout_parse_name(&layout->sender->plan, text_all(&index->name), &name) &&
        layout_is_undisputed(layout, false)) {
        check_policy(layout, index, &name);
    }
}

/* An instance that sends a bulk has finished setting up its schema. */
void layout_check_retention(struct search_layout *layout) {
    const struct sim_service_request *request = layout->request;
    struct layout_writer *writer = &layout->sender->writers[request->partition];
    if (has_path(layout, "/_reindex")) {
        text_view body = {request->body, request->body_bytes};
        writer->archive.len = 0;
        text_put(&writer->archive, walk_text(walk_path(body, text_of("dest.index"))));
    } else if (has_path(layout, "*/_delete_by_query") && !request->is_purge) {
        check_archive_policy(layout, writer);
    } else if (has_path(layout, "/_bulk") && (writer->checked_instance != request->opened_at ||
                                              writer->checked_changes != layout->changes)) {
        writer->checked_instance = request->opened_at;
        writer->checked_changes = layout->changes;
        if (layout_is_undisputed(layout, false)) {
            check_all_policies(layout);
        }
    }
}

/* --- new indices ------------------------------------------------------------------------------ */

static void check_sizes(struct search_layout *layout, const struct search_index *index,
                        const struct layout_name *name) {
    const struct layout_plan *plan = &layout->sender->plan;
    bool is_large = search_name_fits(text_of("job,process-instance,user-task"), name->family);
    int64_t shards = plan->shards > 0 ? plan->shards : is_large ? 3 : 1;
    int64_t replicas = walk_int_or(search_setting(&index->settings, "number_of_replicas"), -1);
    if (index->shards != shards || replicas != plan->replicas) {
        layout_report(layout, "wrong-settings",
                      "created %.*s with %u shards and %lld replicas, but its arguments ask for "
                      "%lld and %lld",
                      TEXT_ARG(index->name), index->shards, (long long)replicas, (long long)shards,
                      (long long)plan->replicas);
    }
}

static void check_alias(struct search_layout *layout, const struct search_index *index,
                        const struct layout_name *name) {
    const struct layout_plan *plan = &layout->sender->plan;
    layout->name.len = 0;
    text_format(&layout->name, "%.*s%s%.*s%s", TEXT_ARG(plan->prefix),
                plan->prefix.len > 0 ? "-" : "", TEXT_ARG(name->family),
                plan->is_camunda ? "alias" : "");
    if (!text_equal(text_all(&index->aliases), text_all(&layout->name))) {
        layout_report(layout, "wrong-alias", "gave %.*s the aliases [%.*s] instead of [%.*s]",
                      TEXT_ARG(index->name), TEXT_ARG(index->aliases), TEXT_ARG(layout->name));
    }
}

static void check_mapping(struct search_layout *layout, const struct search_index *index,
                          const struct layout_name *name) {
    for (size_t i = 0; i < sizeof fields / sizeof fields[0]; i++) {
        text_view path = text_of(fields[i].path);
        if (fields[i].is_camunda == layout->sender->plan.is_camunda &&
            search_name_fits(text_of(fields[i].families), name->family) &&
            search_mapping_indexing(index->mapping, &path).type != fields[i].type) {
            layout_report(layout, "wrong-mapping", "created %.*s with a wrong mapping for %s",
                          TEXT_ARG(index->name), fields[i].path);
        }
    }
}

/* Free text can exceed the length of a keyword, and keys that of an integer. */
static bool suits(const struct layout_plan *plan, enum search_type type,
                  const struct walk *member) {
    const char *dates = plan->is_camunda ? "*Date,*Time,deadline" : "";
    const char *free_texts = plan->is_camunda ? "*Message" : "*Message,*Output,stacktrace,value";
    if (walk_begins(member->value, '"')) {
        return type == (search_name_fits(text_of(dates), member->name)        ? SEARCH_DATE
                        : search_name_fits(text_of(free_texts), member->name) ? SEARCH_TEXT
                                                                              : SEARCH_KEYWORD);
    }
    if (text_is(member->value, "true") || text_is(member->value, "false")) {
        return type == SEARCH_BOOLEAN;
    }
    bool is_number = walk_int_or(member->value, INT64_MIN) != INT64_MIN;
    return !is_number || type == SEARCH_LONG ||
           (type == SEARCH_INTEGER && !search_name_fits(text_of("*Key"), member->name));
}

void layout_check_types(struct search_layout *layout, const struct search_index *index,
                        text_view source) {
    const struct layout_plan *plan = &layout->sender->plan;
    struct walk member = walk_members(plan->is_camunda ? source : walk_get(source, "value"));
    while (walk_next(&member)) {
        layout->name.len = 0;
        text_add(&layout->name, plan->is_camunda ? "" : "value.");
        text_put(&layout->name, member.name);
        text_view path = text_all(&layout->name);
        enum search_type type = search_mapping_indexing(index->mapping, &path).type;
        if (type != SEARCH_UNINDEXED && !suits(plan, type, &member)) {
            layout_report(layout, "wrong-mapping", "created %.*s with a wrong mapping for %.*s",
                          TEXT_ARG(index->name), TEXT_ARG(layout->name));
        }
    }
}

void layout_on_creation(void *ctx, struct search_index *index) {
    struct search_layout *layout = ctx;
    struct layout_name name;
    layout->changes++;
    if (layout->request == NULL) {
        return;
    }
    if (!layout_parse_name(&layout->sender->plan, text_all(&index->name), &name)) {
        layout_report(layout, "foreign-index-created", "created %.*s, which is outside its prefix",
                      TEXT_ARG(index->name));
        return;
    }
    index->copied_by = has_path(layout, "/_reindex") ? layout->request->partition : 0;
    if (layout_is_undisputed(layout, true)) {
        index->has_checked_mapping = true;
        check_sizes(layout, index, &name);
        check_alias(layout, index, &name);
        check_mapping(layout, index, &name);
        if (index->copied_by == 0) {
            check_policy(layout, index, &name);
        }
    }
}

/* --- changes ---------------------------------------------------------------------------------- */

void layout_on_change(void *ctx, const struct search_index *index, enum search_change change) {
    struct search_layout *layout = ctx;
    struct layout_name name;
    if (change == SEARCH_REFRESH || change == SEARCH_FLUSH) {
        return;
    }
    layout->changes++;
    if (layout->request == NULL) {
        layout->has_foreign_schema = true;
    } else if (!layout_parse_name(&layout->sender->plan, text_all(&index->name), &name)) {
        layout_report(layout, "foreign-index-changed",
                      "changed %.*s, which is not its own, with %s %s", TEXT_ARG(index->name),
                      layout->request->method, layout->request->path);
    } else if (change == SEARCH_DROP && !layout->request->is_purge) {
        layout_report(layout, "index-deleted", "deleted %.*s outside a purge",
                      TEXT_ARG(index->name));
    } else if (change == SEARCH_UNALIAS) {
        layout_report(layout, "alias-removed", "removed an alias from %.*s", TEXT_ARG(index->name));
    }
}
