/* See setting_impact.h. */
#include "sim/zeebe/deployment/setting_impact.h"

#include "sim/base/text.h"

#include <ctype.h>

/* Parts of names, in lower case and without punctuation. The first match decides. */
static const struct {
    enum sim_impact impact;
    const char *parts;
} rules[] = {
    {SIM_IMPACT_NONE, "password username secret accesskey authentication security url host "
                      "contactpoints nodeid clustername clusterid membership gossip prefix "
                      "policyname dateformat aws ddl vendor createschema templatepriority metrics "
                      "batchoperation repositoryname backups3 backupgcs backupazure "
                      "backupfilesystem backuprequired backupoffset backupretention "
                      "checkpointinterval versioncheck camundaoperate camundatasklist "
                      "camundaidentity gateway"},
    {SIM_IMPACT_LESS_DISK_USE, "runtimedirectory preallocat"},
    {SIM_IMPACT_NONE, "directory"},
    {SIM_IMPACT_DISK_USE, "asyncreplication partitioning rocksdb backup disk"},
    {SIM_IMPACT_SINK, "retention history archiv inclusion exclusion auditlog"},
    {SIM_IMPACT_SPEED, "thread backpressure flowcontrol raft compression cache connectionpool "
                       "timeout heartbeat indexdensity"},
    {SIM_IMPACT_BATCHING, "bulk flush queue skiprecords"},
    {SIM_IMPACT_NONE, "network"},
    {SIM_IMPACT_ANY, "physicaltenants"}};

enum sim_impact sim_setting_impact(const char *name, enum sim_impact if_unknown) {
    char plain[256] = "";
    size_t len = 0;
    for (; *name != '\0' && len < sizeof plain; name++) {
        if (isalnum((unsigned char)*name)) {
            plain[len++] = (char)tolower((unsigned char)*name);
        }
    }
    for (size_t i = 0; i < sizeof rules / sizeof rules[0]; i++) {
        for (text_view rest = text_of(rules[i].parts); rest.len > 0;) {
            text_view part = text_cut(&rest, ' ');
            if (memmem(plain, len, part.ptr, part.len) != NULL) {
                return rules[i].impact;
            }
        }
    }
    return if_unknown;
}

void sim_note_ignored_by_impact(struct sim_deployment *deployment, const char *what,
                                json_t *names) {
    for (enum sim_impact impact = 0; impact < SIM_IMPACTS; impact++) {
        json_t *group = json_object(), *value;
        const char *name;
        json_object_foreach(names, name, value) {
            if (json_integer_value(value) == impact) {
                json_object_set_nocheck(group, name, value);
            }
        }
        const char *note = sim_deployment_note_names(deployment, SIM_NOTE_IGNORED, what, group);
        sim_deployment_set_impact(deployment, note, impact);
        json_decref(group);
    }
}
