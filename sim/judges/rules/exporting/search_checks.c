/* The table entries of the checkers in sim/sinks/search_checks. They look into the simulated search
 * engine, which is a higher layer, so they handle no events here. */
#include "sim/judges/rule.h"

const struct judge_rule judge_operator_view_rule = {
    .id = "operator-view",
    .demand =
        "Web applications find each instance, flow node, variable, incident, job, task and "
        "process exactly once, in the state that the log gives it. A document only shows states "
        "that the log has had, never returns to an older one, and is written before its record is"
        " acknowledged. Incidents are marked, and finished instances are archived completely, in "
        "bounded time. The position of the incident task never passes an incident that it has not "
        "marked, or a record that has not been written.",
    .scope =
        "The `camunda` exporter on a simulated search engine: at each write and acknowledgement, "
        "and within 3 minutes after the last one or the last write of a background task. "
        "Excluded: documents deleted by retention, instances started before the exporter was last"
        " enabled, and the content of documents that were affected by records which a restore "
        "discarded. If that is an instance's own document, its other documents are checked only "
        "for skipped incidents.",
    .blame = "plugin; configuration for a wrong index prefix; sink if it has lost documents",
};

const struct judge_rule judge_record_sequence_rule = {
    .id = "record-sequence",
    .demand = "The `sequence` of records increases by one within a partition and value type.",
    .scope =
        "Acknowledged records in a simulated search engine, at the end and before retention or a "
        "restore removes any. Gaps are checked only while it has lost no document and retention "
        "has deleted no record. Excluded: counters that restart because the exporter was enabled "
        "again, counters of builds with different filters, and records that a restore discarded.",
    .blame = "plugin",
};

const struct judge_rule judge_search_layout_rule = {
    .id = "search-layout",
    .demand =
        "An exporter's indices have the names, aliases, shards, replicas, mappings and retention "
        "that its arguments ask for. Each document has the right index, ID and routing, filters, "
        "batch limits, delays and timeouts apply, failed requests are repeated, and other indices"
        " are left alone.",
    .scope =
        "The built-in `elasticsearch` and `camunda` exporters on a simulated search engine. "
        "Settings and retention are not checked if another exporter shares the schema, or if "
        "another build or a fault may have changed it since the exporter was opened.",
    .blame = "plugin",
};
