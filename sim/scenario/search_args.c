/* What `elasticsearch` and `camunda` take, for lists, schema and reference. */
#include "sim/scenario/search_args.h"

#define ARG(key, shape, least, words, about, standard, table)                                      \
    { key, NULL, 0, least, INT64_MAX, false, words, about, standard, table, shape }
#define TEXT(key, about, standard) ARG(key, SIM_SHAPE_TEXT, 0, NULL, about, standard, NULL)
#define COUNT(key, least, about, standard)                                                         \
    ARG(key, SIM_SHAPE_ARG_COUNT, least, NULL, about, standard, NULL)
#define FLAG(key, about, standard) ARG(key, SIM_SHAPE_BY_READER, 0, &flags, about, standard, NULL)
#define SWITCH(key, standard) FLAG(key, "Such records.", standard)
#define SECTION(key, about, table) ARG(key, SIM_SHAPE_BY_READER, 0, NULL, about, NULL, &table)
#define QUIRKS(words)                                                                              \
    ARG("quirks", SIM_SHAPE_NAMES, 0, &words, "Known defects (docs/reference/search.md).", NULL,   \
        NULL)
#define URL                                                                                        \
    TEXT("url", "Addresses of its sink with commas between them; else the sink's own.", NULL)
#define LOGIN                                                                                      \
    TEXT("username", "For basic authentication.", NULL),                                           \
        TEXT("password", "Write `${env.NAME}`.", NULL)
#define REPLICAS COUNT("numberOfReplicas", 0, "Of new indices.", "0")
#define DELAY(standard)                                                                            \
    ARG("delay", SIM_SHAPE_ARG_DURATION, 0, NULL, "A bulk is flushed after this time.", standard,  \
        NULL)
#define RETENTION(policy)                                                                          \
    FLAG("enabled", "Whether there is a policy.", "false"),                                        \
        TEXT("minimumAge", "At which an index is deleted: d, h, m or s.", "30d"),                  \
        TEXT("policyName", "Its name.", policy), TEXT("policyDescription", "On OpenSearch.", NULL)
#define PACE                                                                                       \
    COUNT("delayBetweenRuns", 1, "Milliseconds, while there is work.", "2000"),                    \
        COUNT("maxDelayBetweenRuns", 1, "Milliseconds, when there has long been none.", "60000")

static const char *const flag_names[] = {"false", "true"};
static const struct sim_words flags = {flag_names, SIM_COUNT_OF(flag_names)};

/* --- elasticsearch ---------------------------------------------------------------------------- */

static const struct sim_field login_rows[] = {LOGIN};
static SIM_TABLE(login_keys, login_rows);

static const struct sim_field record_bulk_rows[] = {
    COUNT("size", 1, "Records that are flushed together.", "1000"),
    DELAY("5s"),
    ARG("memoryLimit", SIM_SHAPE_ARG_SIZE, 1, NULL, "Documents of so many bytes fill a bulk.",
        "10MiB", NULL),
};
static SIM_TABLE(record_bulk_keys, record_bulk_rows);

static const struct sim_field record_index_rows[] = {
    TEXT("prefix", "Of all names; without `_`.", "zeebe-record"),
    TEXT("indexSuffixDatePattern", "Of yyyy, MM, dd, HH, mm, ss, YYYY and ww, in UTC.",
         "yyyy-MM-dd"),
    FLAG("createTemplate", "Whether it makes its templates.", "true"),
    COUNT("numberOfShards", 1,
          "Else 3 for jobs, process instances and user tasks, and 1 for others.", NULL),
    REPLICAS,
    SWITCH("event", "true"),
    SWITCH("command", "false"),
    SWITCH("rejection", "false"),
    SWITCH("job", "true"),
    SWITCH("deployment", "true"),
    SWITCH("processInstance", "true"),
    SWITCH("incident", "true"),
    SWITCH("message", "true"),
    SWITCH("messageSubscription", "true"),
    SWITCH("processMessageSubscription", "true"),
    SWITCH("jobBatch", "false"),
    SWITCH("timer", "true"),
    SWITCH("messageStartEventSubscription", "true"),
    SWITCH("variable", "true"),
    SWITCH("variableDocument", "true"),
    SWITCH("processInstanceCreation", "true"),
    SWITCH("error", "true"),
    SWITCH("process", "true"),
    SWITCH("deploymentDistribution", "true"),
    SWITCH("processEvent", "false"),
    SWITCH("decision", "true"),
    SWITCH("decisionRequirements", "true"),
    SWITCH("decisionEvaluation", "true"),
    SWITCH("processInstanceModification", "true"),
    SWITCH("escalation", "true"),
    SWITCH("signalSubscription", "true"),
    SWITCH("signal", "true"),
    SWITCH("resourceDeletion", "true"),
    SWITCH("commandDistribution", "true"),
    SWITCH("processInstanceBatch", "false"),
    SWITCH("messageBatch", "false"),
    SWITCH("form", "true"),
    SWITCH("userTask", "true"),
    SWITCH("processInstanceMigration", "true"),
    SWITCH("compensationSubscription", "true"),
    SWITCH("messageCorrelation", "true"),
    SWITCH("user", "true"),
    SWITCH("clock", "true"),
    SWITCH("authorization", "true"),
    SWITCH("checkpoint", "false"),
};
static SIM_TABLE(record_index_keys, record_index_rows);

static const struct sim_field record_retention_rows[] = {
    RETENTION("zeebe-record-retention-policy")};
static SIM_TABLE(record_retention_keys, record_retention_rows);

static const char *const record_quirk_names[] = {
    "counter-after-flush", "bulk-never-split", "retention-tried-once", "shared-component-template"};
static const struct sim_words record_quirks = {record_quirk_names,
                                               SIM_COUNT_OF(record_quirk_names)};

static const struct sim_field elasticsearch_rows[] = {
    URL,
    COUNT("requestTimeoutMs", 1, "Of one request.", "30000"),
    SECTION("authentication", "Who it is.", login_keys),
    SECTION("bulk", "When records are flushed.", record_bulk_keys),
    SECTION("index", "Names of indices, and which records it takes.", record_index_keys),
    SECTION("retention", "When indices are deleted.", record_retention_keys),
    QUIRKS(record_quirks),
};
SIM_TABLE(sim_elasticsearch_args, elasticsearch_rows);

/* --- camunda ---------------------------------------------------------------------------------- */

static const char *const engine_names[] = {"elasticsearch", "opensearch"};
static const struct sim_words engines = {engine_names, SIM_COUNT_OF(engine_names)};

static const struct sim_field connect_rows[] = {
    ARG("type", SIM_SHAPE_BY_READER, 0, &engines, "Without effect: the search engine is asked.",
        NULL, NULL),
    URL,
    LOGIN,
    TEXT("indexPrefix", "The same as `index.prefix`.", NULL),
    COUNT("socketTimeout", 1, "Milliseconds of one request.", "30000"),
};
static SIM_TABLE(connect_keys, connect_rows);

static const struct sim_field entity_index_rows[] = {
    TEXT("prefix", "Of all names; web applications look under the service's `indexPrefix`.", NULL),
    COUNT("numberOfShards", 1, "Of new indices.", "1"),
    REPLICAS,
    COUNT("variableSizeThreshold", 1, "Bytes of a value that can be searched.", "8191"),
};
static SIM_TABLE(entity_index_keys, entity_index_rows);

static const struct sim_field entity_bulk_rows[] = {
    COUNT("size", 1, "Entities that are flushed together.", "1000"),
    DELAY("1s"),
    ARG("memoryLimit", SIM_SHAPE_ARG_SIZE, 1, NULL, "So much fills a bulk; a plain number is MiB.",
        "20MiB", NULL),
};
static SIM_TABLE(entity_bulk_keys, entity_bulk_rows);

static const struct sim_field post_export_rows[] = {
    COUNT("batchSize", 1, "Incident records in a round, up to 2,500.", "100"), PACE};
static SIM_TABLE(post_export_keys, post_export_rows);

static const struct sim_field archive_retention_rows[] = {RETENTION("camunda-retention-policy")};
static SIM_TABLE(archive_retention_keys, archive_retention_rows);

static const struct sim_field history_rows[] = {
    TEXT("waitPeriodBeforeArchiving", "From the end of an instance.", "1h"),
    TEXT("rolloverInterval", "The time that one archive covers, from 1m.", "1d"),
    COUNT("rolloverBatchSize", 1, "Instances in a round, up to 2,500.", "100"),
    PACE,
    SECTION("retention", "When archives are deleted.", archive_retention_keys),
};
static SIM_TABLE(history_keys, history_rows);

static const char *const entity_quirk_names[] = {"bulk-never-split", "process-overwritten",
                                                 "archive-overwritten", "reads-without-refresh",
                                                 "default-search-size"};
static const struct sim_words entity_quirks = {entity_quirk_names,
                                               SIM_COUNT_OF(entity_quirk_names)};

static const struct sim_field camunda_rows[] = {
    SECTION("connect", "The way to the search engine.", connect_keys),
    SECTION("index", "Names and settings of indices.", entity_index_keys),
    SECTION("bulk", "When entities are flushed.", entity_bulk_keys),
    FLAG("createSchema", "Else open fails until somebody has made the indices.", "true"),
    SECTION("postExport", "The task that marks what has an incident.", post_export_keys),
    SECTION("history", "The archiver.", history_keys),
    SECTION("retention", "The same as `history.retention`.", archive_retention_keys),
    QUIRKS(entity_quirks),
};
SIM_TABLE(sim_camunda_args, camunda_rows);
