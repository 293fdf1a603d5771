/* Why a check was not made. Code decides by these values, never by the sentence beside them. */
#ifndef SIM_BASE_UNCHECKED_H
#define SIM_BASE_UNCHECKED_H

/* Recordings hold these numbers: add new ones at the end. */
enum sim_unchecked {
    SIM_UNCHECKED_OTHER, /* no decision depends on it */
    SIM_UNCHECKED_STATE_NOT_COMPARED,      /* for a reason without a code of its own */
    SIM_UNCHECKED_STATE_VARIES,            /* between fault-free runs */
    SIM_UNCHECKED_STATE_WITHOUT_REFERENCE, /* the reference run failed */
    SIM_UNCHECKED_DOCUMENTS_VARY,          /* when they are sent again */
    SIM_UNCHECKED_TIMESTAMP_ORDER,         /* the state may depend on it */
    SIM_UNCHECKED_REWOUND,                 /* by db.rewind */
    SIM_UNCHECKED_SENDER_UNKNOWN,          /* of a document, among concurrent instances */
    SIM_UNCHECKED_LOSS_WITHOUT_REFERENCE,  /* missing records may be omitted on purpose */
    SIM_UNCHECKED_NOT_SELECTED,            /* they are omitted on purpose */
    SIM_UNCHECKED_FILE_FAULTS,             /* they had no effect, or not on all files */
    SIM_UNCHECKED_UNSYNCED_KEPT,           /* a power loss could not drop unsynced writes */
    SIM_UNCHECKED_CRASH_NOT_READ,          /* what survived a crash could not be read */
    SIM_UNCHECKED_PROXY_BYPASSED,          /* the exporter has another way to its server */
    SIM_UNCHECKED_DB_FAULT_IMPOSSIBLE,     /* for example, because of TLS */
    SIM_UNCHECKED_DB_ERROR_HIDDEN,         /* by the client library's retries */
    SIM_UNCHECKED_NOT_PURGED,              /* purge was not called */
    SIM_UNCHECKED_PURGE_UNSEEN,            /* no record was visible before it */
    SIM_UNCHECKED_NO_MODEL,                /* the sample log could not be exported */
    SIM_UNCHECKED_CELLS,                   /* some were left out, and the others were compared */
    SIM_UNCHECKED_LONGER_TIMEOUT,          /* a client that still waited may have one */
    SIM_UNCHECKED_KEEP_ALIVE,              /* it would notice a dead server, but not a hung one */
    SIM_UNCHECKED_ASSERTION,               /* the sink need not be complete */
    SIM_UNCHECKED_UPGRADE,                 /* some lines differ between the builds */
    SIM_UNCHECKED_CLOCK_BEHIND,            /* an exporter's clock could not follow virtual time */
    SIM_UNCHECKED_CLOCK_STALLED,           /* and so the exporter has not finished */
    SIM_UNCHECKED_NOT_COMPACTED,           /* something held every log until the end */
    SIM_UNCHECKED_COMPACTION_OFF,          /* the scenario rules a compaction out */
    SIM_UNCHECKED_COUNT
};

/* Its name in results, and the check that it belongs to. Both are NULL for SIM_UNCHECKED_OTHER. */
const char *sim_unchecked_name(enum sim_unchecked code);
const char *sim_unchecked_check(enum sim_unchecked code);
/* SIM_UNCHECKED_OTHER if `name` is NULL or unknown. */
enum sim_unchecked sim_unchecked_find(const char *name);

#endif
