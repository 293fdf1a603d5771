/* See migration.h. */
#include "sim/scenario/migration.h"

#include "reports/phrase.h"
#include "sim/base/release.h"
#include "sim/base/version.h"
#include "sim/scenario/extends.h"
#include "sim/scenario/overrides.h"
#include "sim/scenario/release_evidence.h"
#include "sim/scenario/scenario_load.h"

#include <string.h>

static uint32_t own_release() { return sim_release_parse(CLI_VERSION); }

bool sim_add_to_file(const char *assignment, struct sim_yaml_tree *tree,
                     struct sim_diagnostics *file) {
    const struct sim_yaml_node *own = tree->all;
    bool good = sim_overrides_apply(assignment, tree, file);
    for (struct sim_yaml_node *added = tree->all; added != own; added = added->next) {
        if (added->column == SIM_COLUMN_OF_OPTION) {
            added->column = 1;
        }
    }
    return good;
}

void sim_add_proven_release(struct sim_yaml_tree *tree, struct sim_diagnostics *file) {
    if (tree->root->kind != SIM_YAML_MAPPING ||
        sim_key_in(tree->root, SIM_WRITTEN_FOR) != nullptr) {
        return;
    }
    struct sim_release_evidence evidence = sim_release_evidence_of(file, tree->root);
    if (evidence.proof == nullptr || evidence.release >= SIM_RELEASE_0_11) {
        return;
    }
    struct sim_release_name name = sim_release_name(evidence.release);
    sim_add_to_file(wg_phrase(SIM_WRITTEN_FOR "=%s", name.text).text, tree, file);
    if (evidence.is_shrunk && sim_key_in(tree->root, SIM_MINIMAL_LOAD) == nullptr) {
        sim_add_to_file(SIM_MINIMAL_LOAD "=true", tree, file);
    }
    snprintf(file->note, sizeof file->note,
             "%s shows that an earlier release wrote it, so it has the defaults of %s",
             evidence.proof, name.text);
}

uint32_t sim_release_of(const struct sim_yaml_node *root) {
    const struct sim_yaml_node *stated = sim_key_in(root, SIM_WRITTEN_FOR);
    uint32_t release = stated != nullptr ? sim_release_parse(stated->text) : 0;
    return release != 0 ? release : own_release();
}

bool sim_check_release_is_known(const struct sim_yaml_node *root, struct sim_diagnostics *file) {
    const char *writer =
        sim_key_in(root, SIM_WRITTEN_FOR) == nullptr ? sim_possible_writer_of(root) : nullptr;
    if (writer != nullptr) {
        struct sim_diagnostic *error = sim_diagnostics_add(
            file, SIM_WG_UNKNOWN_RELEASE, root->line, root->column, "",
            "this file has two readings. If %s of Waggle 0.9 or earlier wrote it, it means "
            "`preset: small`, `costs: fast` and `version: generic`. If you wrote it, it means "
            "Camunda's defaults",
            writer);
        sim_diagnostic_help(error,
                            "add the line `" SIM_WRITTEN_FOR ": 0.9.0` for the first, with `"
                            SIM_MINIMAL_LOAD ": true` if it was shrunk, or `" SIM_WRITTEN_FOR
                            ": " CLI_VERSION "` for the second");
    }
    return writer == nullptr;
}

SIM_READER(sim_read_written_for) {
    (void)field;
    (void)target;
    const char *text = sim_scalar_text(loader, node);
    if (text == nullptr) {
        return;
    }
    uint32_t release = sim_release_parse(text);
    if (release == 0) {
        sim_load_error(loader, node, SIM_WG_VERSION,
                       "expected a release of Waggle, such as " CLI_VERSION);
    } else if (release / SIM_RELEASE(0, 1, 0) > own_release() / SIM_RELEASE(0, 1, 0)) {
        sim_diagnostic_help(sim_load_error(loader, node, SIM_WG_VERSION,
                                           "the defaults of Waggle %s are not known here", text),
                            "update Waggle, or write `" SIM_WRITTEN_FOR ": " CLI_VERSION "`");
    } else if (release < SIM_RELEASE_0_11) {
        snprintf(loader->scenario->defaults_of, sizeof loader->scenario->defaults_of, "%s",
                 sim_release_name(release).text);
    }
}

uint32_t sim_release_of_file(const char *path) {
    struct sim_diagnostics file = {};
    struct sim_yaml_tree tree = {};
    bool is_read = sim_scenario_read(path, &file) == 0 && sim_yaml_parse_extended(&file, &tree);
    uint32_t release = is_read ? sim_release_of(tree.root) : own_release();
    sim_yaml_free(&tree);
    sim_diagnostics_done(&file);
    return release;
}
