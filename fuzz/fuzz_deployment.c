/* The files of a deployment, separated by NUL: rejected with a reason, or a scenario that is valid.
 * The input is also read as a .env file. */
#include "fuzz/fuzz.h"

#include "sim/scenario/deployment_scenario.h"
#include "sim/scenario/scenario_load.h"
#include "sim/zeebe/deployment/compose_variables.h"

#include <string.h>

static void check_scenario(const char *text) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    if (sim_scenario_parse("fuzz.yaml", text, strlen(text), &scenario, &diagnostics) != 0) {
        sim_diagnostics_print(&diagnostics, stderr);
    }
    FUZZ_CHECK(scenario != NULL && scenario->cluster.production_costs);
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        const struct sim_exporter_options *exporter = &scenario->exporters[i];
        FUZZ_CHECK(exporter->type != NULL && exporter->url == NULL);
        FUZZ_CHECK(strstr(exporter->args_json, "\"url\":") == NULL);
        FUZZ_CHECK(strstr(exporter->args_json, "\"password\":") == NULL);
    }
    sim_scenario_free(scenario);
    sim_diagnostics_done(&diagnostics);
}

static void check_env_file(const struct sim_deployment_input *input, const char *text) {
    struct sim_container container = {.input = input};
    struct sim_compose_scope scope = {&container, json_object(), json_object(), NULL};
    const char *name;
    json_t *value;
    sim_compose_read_env(&scope, text, scope.defaults);
    json_object_foreach(scope.defaults, name, value) {
        FUZZ_CHECK(json_is_string(value) && strpbrk(name, "=\n") == NULL);
    }
    json_decref(scope.defaults);
    json_decref(scope.unset);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static const char *const environment[] = {"SIZE=5", "EMPTY=", "BYTES=\xff", NULL};
    char *text = calloc(size + 1, 1), *summary = NULL;
    FUZZ_CHECK(text != NULL);
    memcpy(text, size == 0 ? "" : (const char *)data, size);
    size_t first = strlen(text), rest = size - first - (first < size);
    const struct sim_deployment_file files[] = {{"first.yaml", text, first},
                                                {"second.yaml", text + size - rest, rest}};
    struct sim_deployment_input input = {.files = files,
                                         .count = rest > 0 ? 2 : 1,
                                         .environment = environment,
                                         .opens_no_files = true};
    struct sim_scenario_wishes wishes = {.name = "fuzz"};
    struct sim_deployment deployment;
    char *scenario = sim_deployment_read(&deployment, &input)
                         ? sim_deployment_scenario(&deployment, &wishes, &summary)
                         : NULL;
    FUZZ_CHECK((scenario == NULL) == (deployment.why[0] != '\0'));
    if (scenario != NULL) {
        check_scenario(scenario);
    }
    check_env_file(&input, text);
    sim_deployment_done(&deployment);
    free(scenario);
    free(summary);
    free(text);
    return 0;
}
