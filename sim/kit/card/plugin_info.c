/* `waggle plugin info`: whether an exporter loads and takes its args, and what it says of itself.
 */
#include "sim/kit/target/command.h"

#include "reports/result_json.h"
#include "reports/text.h"
#include "sim/base/capabilities.h"

/* The names of those that the mask takes, or "all". */
static json_t *names_in(const uint64_t *mask, uint32_t end, const char *(*name_of)(uint8_t)) {
    json_t *names = json_array();
    bool all = true;
    for (uint32_t type = 0; type < end; type++) {
        const char *name = name_of((uint8_t)type);
        bool taken = (mask[type / 64] >> type % 64 & 1) != 0;
        all = all && (taken || name == NULL);
        if (taken && name != NULL) {
            json_array_append_new(names, json_string(name));
        }
    }
    if (all) {
        json_array_clear(names);
        json_array_append_new(names, json_string("all"));
    }
    return names;
}

static json_t *capabilities_in(uint32_t used) {
    json_t *names = json_array();
    for (uint32_t i = 0; i < SIM_CAPABILITY_COUNT; i++) {
        if ((used >> i & 1) != 0) {
            json_array_append_new(names, json_string(sim_capability_names[i]));
        }
    }
    return names;
}

static json_t *describe(const struct kit_command *command) {
    const struct kit_traits *traits = &command->target.traits;
    const struct sim_exporter_options *exporter = command->target.exporter;
    json_t *info = json_object();
    json_object_set_new(info, "name", wg_json_text(traits->name));
    json_object_set_new(info, "version", wg_json_text(traits->version));
    json_object_set_new(info, "abi", json_sprintf("%u.%u", traits->abi_major, traits->abi_minor));
    json_object_set_new(info, "zeebe_version", json_string(kit_target_version(&command->target)));
    json_object_set_new(info, "code", wg_json_text(exporter->path ? exporter->path : "built in"));
    json_object_set_new(info, "process", json_string(exporter->isolated ? "its own" : "Waggle's"));
    json_object_set_new(info, "record_types",
                        names_in(&traits->filter.record_types, 64, wg_record_type_name));
    json_object_set_new(info, "value_types",
                        names_in(traits->filter.value_types, WG_VT_NULL, wg_value_type_name));
    json_object_set_new(info, "capabilities", capabilities_in(traits->capabilities));
    json_object_set_new(info, "fuzzer",
                        json_string(command->has_libfuzzer ? "libFuzzer" : "seeds"));
    return info;
}

static void print_row(const char *key, const json_t *value) {
    printf("%-14s", key);
    if (json_array_size(value) == 0) {
        wg_print_safe(json_is_string(value) ? json_string_value(value) : "none", stdout);
    }
    for (size_t i = 0; i < json_array_size(value); i++) {
        printf("%s%s", i == 0 ? "" : ", ", json_string_value(json_array_get(value, i)));
    }
    fputc('\n', stdout);
}

int cli_plugin_info(struct kit_command *command) {
    if (!command->was_probed) {
        fputs("waggle: the exporter crashes or hangs when it is configured for a partition; "
              "`waggle test` shows details\n",
              stderr);
        return CLI_FOREIGN;
    }
    const char *key;
    json_t *info = describe(command), *value;
    if (command->json) {
        kit_command_print_json(info);
        return CLI_OK;
    }
    json_object_foreach(info, key, value) {
        print_row(key, value);
    }
    json_decref(info);
    return CLI_OK;
}
