/* The parts of a drawn scenario. Each writes its keys and notes what later parts depend on. */
#ifndef SIM_SWARM_PARTS_H
#define SIM_SWARM_PARTS_H

#include "sim/sweep/swarm/writer.h"
#include "sim/world/spec/scenario.h"

#define SWARM_LIST_MAX 16 /* workloads, exporters and services of a scenario */
#define SWARM_ID_BYTES 260
#define SWARM_MANY_PARTITIONS 10

struct swarm_process {
    char id[SWARM_ID_BYTES];
    uint32_t records; /* per instance, estimated */
    bool has_messages;
};

#define SWARM_SEARCH_EXPORTERS_MAX 2
#define SWARM_KEPT_BYTES 1600

/* A built-in search exporter. The texts are the members of its arguments that upgrades keep. */
struct swarm_search_exporter {
    uint32_t number;
    bool is_camunda;
    char args[SWARM_KEPT_BYTES], index[SWARM_KEPT_BYTES], history[SWARM_KEPT_BYTES];
};

/* The area whose features a scenario combines. Drawn independently, they would seldom meet. */
enum swarm_focus {
    SWARM_ANYTHING,
    SWARM_ELECTIONS,
    SWARM_DISKS,
    SWARM_LIMITS,
    SWARM_MESSAGES,
    SWARM_EXPORTING,
    SWARM_SERVICES,
    SWARM_BACKUPS,
    SWARM_FOCUS_COUNT
};

/* What a plot needs of the other parts; 0 = anything. */
struct swarm_needs {
    uint32_t brokers, partitions; /* each broker has a replica of each partition */
    uint32_t version;             /* or a later one */
    bool has_plain_store;         /* only steps take and delete backups */
    bool has_backup_range;        /* frequent continuous backups, and a relational database */
    bool has_many_segments;       /* they are small, and the disk is large */
    bool has_large_batches;       /* one can hold hundreds of jobs */
    bool distributes;             /* deployments */
    bool has_small_chunks;        /* of snapshots */
    bool has_rare_snapshots;      /* mostly only those of steps */
    bool has_twin_exporters;      /* the first two are of one type */
    bool has_nemesis, has_no_nemesis;
    bool keeps_data;              /* there may be too few replicas to lose one */
    bool delays_management;       /* if there are delay points */
    bool is_light;                /* little other load */
};

struct swarm_draw {
    struct swarm_writer w;
    const struct sim_scenario *given; /* whose exporters and processes are kept, or NULL */
    const char *folder;               /* of the drawn scenario; NULL if it is only printed */
    enum swarm_focus focus;
    const struct swarm_plot *plot;
    struct swarm_needs needs;
    /* times, in seconds */
    uint32_t faults_end, end; /* a calm period lies between them */
    bool has_delay_points;
    /* cluster */
    uint32_t brokers, partitions, replication, segment_kib, disk_mib;
    uint32_t chunk_kib; /* of snapshots; 0 = the default */
    enum wg_zeebe_version version;
    bool has_version, has_store, is_continuous, distributes, has_slow_network, has_slow_transfers;
    bool has_slow_store; /* the log can grow faster than it is uploaded */
    /* processes */
    struct swarm_process processes[SWARM_LIST_MAX];
    uint32_t process_count;
    bool draws_bpmn;
    struct text bpmn; /* the drawn file */
    /* workload */
    uint64_t load_bytes; /* a generous estimate of what it writes to the logs */
    bool has_fan_out;    /* a signal starts work in every open instance, so no estimate holds */
    /* exporters */
    char exporters[SWARM_LIST_MAX][SWARM_ID_BYTES];
    uint32_t exporter_count;
    uint32_t record_indexers; /* bits by exporter: it may index records in a search engine */
    uint32_t service_kinds; /* bits by enum sim_service_kind, and SIM_FAULT_FITS_URL */
    bool has_search_exporter, has_camunda_exporter;
    struct swarm_search_exporter search_exporters[SWARM_SEARCH_EXPORTERS_MAX];
    uint32_t search_exporter_count;
    text_view webapps_prefix; /* of the indices that web applications search */
    bool syncs_late; /* a service loses confirmed writes when it restarts */
    bool has_database_replicas;
    /* Sets of exporters, with a bit for each. */
    uint32_t replicated_exporters; /* their database has asynchronous replicas */
    uint32_t waiting_exporters;    /* they acknowledge only what the replicas have */
    uint32_t stopped_exporters;    /* a step may disable or delete them */
    bool has_user_code, has_proxy;
    bool cannot_purge; /* some exporter or its sink */
    bool strands_leader; /* a burst goes to the first leader just after it is cut off */
    /* steps */
    bool purges;
    uint32_t spare_brokers; /* that they add */
};

/* Makes a choice that is more likely in scenarios with that focus. */
static inline bool swarm_favour(struct swarm_draw *d, enum swarm_focus focus,
                                uint32_t focused_percent, uint32_t other_percent) {
    return swarm_chance(&d->w, d->focus == focus ? focused_percent : other_percent);
}

void swarm_draw_cluster(struct swarm_draw *d);
void swarm_draw_processes(struct swarm_draw *d);
/* Inside `processes`. */
void swarm_draw_bpmn(struct swarm_draw *d, struct swarm_process *process);
void swarm_draw_workload(struct swarm_draw *d);
void swarm_draw_exporters(struct swarm_draw *d);
/* The caller closes the entry. */
void swarm_open_exporter(struct swarm_draw *d, const char *type, const char *service);
void swarm_draw_rdbms_exporter(struct swarm_draw *d);
void swarm_draw_search_exporters(struct swarm_draw *d);
/* Inside an `upgrade` step: other arguments for one of those exporters. */
void swarm_draw_search_build(struct swarm_draw *d);
void swarm_draw_steps(struct swarm_draw *d);
void swarm_draw_faults(struct swarm_draw *d);
/* In place of the processes and exporters: those of `given`. */
void swarm_keep_given(struct swarm_draw *d);
/* Inside `tolerate`: the entries of `given`. */
void swarm_keep_tolerated(struct swarm_draw *d);

#endif
