/* What the files of a deployment say about its brokers (docs/reference/deployments.md): Helm
 * values, Kubernetes manifests, Compose files or an application.yaml. Each form is reduced to the
 * Spring configuration that a broker would see, and to the few facts that lie outside of it.
 *
 * Notes and error messages name keys and files, never a value that could be a secret. */
#ifndef SIM_DEPLOYMENT_DEPLOYMENT_H
#define SIM_DEPLOYMENT_DEPLOYMENT_H

#include "sim/zeebe/spring/spring_config.h"

#include <stdint.h>

#define SIM_SEARCH_CLASS "io.camunda.zeebe.exporter.ElasticsearchExporter"
#define SIM_OPENSEARCH_CLASS "io.camunda.zeebe.exporter.opensearch.OpensearchExporter"
#define SIM_CAMUNDA_CLASS "io.camunda.exporter.CamundaExporter"
#define SIM_RDBMS_CLASS "io.camunda.exporter.rdbms.RdbmsExporter"

/* The labels of the sources that stand for the application.yaml which a chart would render. */
#define SIM_CHART_DEFAULTS "the chart's defaults"
#define SIM_CHART_VALUES "the Helm values"

enum sim_deployment_form { SIM_APPLICATION, SIM_HELM_VALUES, SIM_MANIFESTS, SIM_COMPOSE };

enum sim_note_kind {
    SIM_NOTE_WARNING, /* the real deployment would not do what its files seem to say */
    SIM_NOTE_UNREAD,  /* a broker would see something that could not be read here */
    SIM_NOTE_ASSUMED, /* the files do not say, or the simulation cannot follow them */
    SIM_NOTE_IGNORED,
    SIM_NOTE_KINDS
};

/* How the real deployment may differ from the scenario because of what a note describes. */
enum sim_impact {
    SIM_IMPACT_NONE,
    SIM_IMPACT_ANY,
    SIM_IMPACT_MORE_LOAD,
    SIM_IMPACT_DISK_USE,
    SIM_IMPACT_MORE_DISK_USE,
    SIM_IMPACT_LESS_DISK_USE,
    SIM_IMPACT_VOLUME,
    SIM_IMPACT_LARGER_VOLUME,
    SIM_IMPACT_SMALLER_VOLUME,
    SIM_IMPACT_OLDER_POSITIONS, /* from which exporting resumes and the log is compacted */
    SIM_IMPACT_NEWER_POSITIONS,
    SIM_IMPACT_SPEED,
    SIM_IMPACT_SLOWER,
    SIM_IMPACT_EXPORTING,
    SIM_IMPACT_BATCHING,
    SIM_IMPACT_OTHER_EXPORTER, /* anything but the sinks of the simulated ones */
    SIM_IMPACT_SINK,
    SIM_IMPACTS
};

struct sim_deployment {
    enum sim_deployment_form form;
    struct sim_spring_config *config;
    uint32_t minor;                /* of version 8.x, by the image; 0 if the files do not say */
    uint32_t likely_minor;         /* by the chart's keys or the image's name; may be 0 */
    char *volume_size;             /* as written; may be NULL */
    uint64_t search_bytes;         /* of all volumes of the chart's search engine; 0 if not given */
    bool is_for_client;            /* after a failure: the file configures a client */
    json_t *edited;                /* its keys are the input's `edits` that the files have */
    const char *no_volume;         /* the setting that leaves the log without one; or NULL */
    bool has_two_regions;          /* by the Helm values */
    uint32_t region;               /* 0 or 1: the one that the files deploy */
    uint32_t replicas;             /* of the StatefulSet; 0 if unknown */
    json_t *mounts;                /* path in the container -> path on this machine */
    json_t *variables;             /* of the container and of .env: name -> string */
    json_t *used;                  /* its keys are the properties that were looked at */
    json_t *files;                 /* list of the real files that were read */
    json_t *texts;                 /* path -> content, of these files */
    json_t *value_names;           /* property, or "storage" -> the Helm value that sets it */
    json_t *notes[SIM_NOTE_KINDS]; /* lists of strings */
    json_t *impacts;               /* note -> enum sim_impact, where one was set */
    json_t *replacements;          /* its keys are the notes of sim_deployment_replace */
    char why[SIM_SPRING_MESSAGE_BYTES]; /* after a failure */
};

struct sim_deployment_file {
    const char *path;
    const char *text; /* NULL: read it from `path` */
    size_t len;
};

struct sim_deployment_input {
    const struct sim_deployment_file *files; /* later ones override earlier ones */
    size_t count;
    const char *const *environment; /* of this process */
    uint32_t minor;                 /* overrides that of the files, unless it is 0 */
    bool opens_no_files;
    json_t *edits; /* new values for settings of the files, by their names there; may be NULL */
};

/* "Helm values", "a Compose file" */
const char *sim_deployment_form_name(enum sim_deployment_form form);

/* False: `why`. Call sim_deployment_done in both cases. */
bool sim_deployment_read(struct sim_deployment *deployment,
                         const struct sim_deployment_input *input);
void sim_deployment_done(struct sim_deployment *deployment);

/* Adds a note, unless it is there already. It becomes one line of printable ASCII, which is
 * returned and belongs to the deployment. */
const char *sim_deployment_note(struct sim_deployment *deployment, enum sim_note_kind kind,
                                const char *format, ...) __attribute__((format(printf, 3, 4)));
/* One note with `what` and the keys of the object `names`; NULL if that is empty. */
const char *sim_deployment_note_names(struct sim_deployment *deployment, enum sim_note_kind kind,
                                      const char *what, json_t *names);
/* The note for a property that is set, but has no known value. */
const char *sim_deployment_note_unresolved(struct sim_deployment *deployment,
                                           struct sim_spring_property property);
/* `note` may be NULL. By default, what was not read has any impact, and other notes have none. */
void sim_deployment_set_impact(struct sim_deployment *deployment, const char *note,
                               enum sim_impact impact);
enum sim_impact sim_deployment_impact(const struct sim_deployment *deployment,
                                      enum sim_note_kind kind, const char *note);
/* Sets the impact of an assumption that takes the place of a setting in the files. */
void sim_deployment_replace(struct sim_deployment *deployment, const char *note,
                            enum sim_impact impact);
/* Whether the note is about a setting that the scenario lacks, and not one that the files lack. */
bool sim_deployment_ignores(const struct sim_deployment *deployment, enum sim_note_kind kind,
                            const char *note);
/* Sets `why`, and returns false. */
bool sim_deployment_fail(struct sim_deployment *deployment, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* The same for a setting with an invalid value, both as they were written. The message has the
 * line and the value if the files show them, and otherwise `source`. */
bool sim_deployment_reject(struct sim_deployment *deployment, const char *name, const char *value,
                           const char *source, const char *expected);
/* The name under which the user wrote a property. */
const char *sim_deployment_name(const struct sim_deployment *deployment,
                                struct sim_spring_property property);

/* The value of a Spring property without placeholders, to be freed. NULL if it is not set, is
 * empty, or depends on a variable that is not known; the last gets a note if it matters. */
char *sim_deployment_value(struct sim_deployment *deployment, const char *key);
/* Spring's spellings of a boolean: 1 or 0, and -1 for anything else, also NULL. */
int sim_deployment_flag(const char *text);

#endif
