/* A broker's container as the readers of the single forms fill it in. Only for this folder. */
#ifndef SIM_DEPLOYMENT_CONTAINER_H
#define SIM_DEPLOYMENT_CONTAINER_H

#include "sim/zeebe/deployment/deployment.h"

struct sim_container {
    struct sim_deployment *deployment;
    const struct sim_deployment_input *input;
    json_t *files;        /* name -> text or documents, as for sim_spring_assemble */
    json_t *loaded;       /* list of the names that a broker reads, lowest precedence first */
    json_t *variables;    /* name -> string */
    uint32_t chart_minor; /* the 8.x that the chart of a release belongs to; 0 if unknown */
    json_t *volumes;      /* mount path -> what sim_container_add_volume was told */
};

/* Each takes the list of all documents of its form, in the order of the files. False: `why`. */
bool sim_read_helm_values(struct sim_container *container, json_t *documents);
bool sim_read_manifests(struct sim_container *container, json_t *documents);
/* Paths in a Compose file are relative to the folder of the first one. */
bool sim_read_compose(struct sim_container *container, json_t *documents, const char *first_path);

/* Adds the variables of a Kubernetes `env` list. `config_maps` has objects by name, or is NULL. */
void sim_container_add_env(struct sim_container *container, json_t *env, json_t *config_maps);
/* Has the broker read its application.yaml, and then other files with broker settings that nothing
 * mentions: whoever mounted them meant them to apply. */
void sim_container_load_files(struct sim_container *container);
/* Notes the settings that `broker`, a container, service or section of values, has in its command
 * line, and the configuration among its Kubernetes `mounts` that is not one of the `known` files.
 */
void sim_container_note_gaps(struct sim_container *container, json_t *broker, json_t *mounts,
                             json_t *known);
/* Notes the files with broker settings that the assembled configuration does not include. */
void sim_container_note_unloaded(struct sim_container *container);
/* Records a volume that is mounted at `path`. The one at "" holds whatever no other covers. `size`
 * may be NULL. */
void sim_container_add_volume(struct sim_container *container, const char *path, bool lasts,
                              const char *size);
/* Sets `no_volume` or `volume_size` by the innermost mount around the data folder, which the
 * assembled configuration may have moved. */
void sim_container_take_data_volume(struct sim_container *container);
/* Takes the version from a tag such as 8.6.3, unless it is known already. `tag` may be NULL. */
void sim_container_take_version(struct sim_container *container, const char *tag);
/* The same for a whole image name. */
void sim_container_take_image(struct sim_container *container, const char *image);
/* Whether the image is named zeebe or camunda, in any registry. `image` may be NULL. */
bool sim_is_broker_image(const char *image);
/* Whether a variable of that name configures a broker. */
bool sim_is_broker_variable(const char *name);
/* Whether a YAML document has settings that only a broker reads. */
bool sim_has_broker_settings(json_t *root);
bool sim_is_yaml_name(const char *name);
/* The variable of this process, or NULL. */
const char *sim_outer_variable(const struct sim_container *container, const char *name);

/* --- YAML trees; all accept NULL -------------------------------------------------------------- */

/* The member at a path such as `image.tag`, or NULL. */
json_t *sim_tree_at(json_t *tree, const char *path);
/* The same if it is a string that is not empty. */
const char *sim_tree_text(json_t *tree, const char *path);
/* Whether that member is the string `text`. */
bool sim_tree_is(json_t *tree, const char *path, const char *text);
/* Whether a key of the mapping is `name`, or begins with it and a dot. */
bool sim_tree_has_property(json_t *mapping, const char *name);

#endif
