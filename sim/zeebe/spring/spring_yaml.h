/* YAML as Spring Boot reads it: version 1.1 with merge keys, and several documents. The reader of
 * scenarios refuses all that on purpose. */
#ifndef SIM_SCENARIO_SPRING_YAML_H
#define SIM_SCENARIO_SPRING_YAML_H

#include <jansson.h>

#define SIM_SPRING_MAX_BYTES (4u << 20)
#define SIM_LENIENT_YAML_MAX_BYTES (32u << 20)
#define SIM_YAML_REPLACED "!replaced"

/* A list with one value for each document; what has no value is an empty text. NULL: `why` is
 * "line N: cause". */
json_t *sim_spring_documents(const char *text, size_t len, char *why, size_t size);
/* The same for the files of Helm, Kubernetes and Compose. Each scalar is null or a string as it was
 * written, so that the tag 8.10 is not 8.1. A repeated key replaces the first. Tags are ignored,
 * except Compose's: the keys of a mapping whose values have !override or !reset are also keys of
 * its member SIM_YAML_REPLACED, and those with !reset are left out. */
json_t *sim_lenient_yaml_documents(const char *text, size_t len, char *why, size_t size);

#endif
