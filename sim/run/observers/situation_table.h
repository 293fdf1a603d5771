/* Situations that only the world can see, because they are about several brokers, or about what
 * lies beside the engine. Those of the engine are in waggle/situations.h. */
#ifndef SIM_RUN_SITUATION_TABLE_H
#define SIM_RUN_SITUATION_TABLE_H

#include "waggle/situations.h"

/* number, name, sentence */
#define SIM_SITUATION_MAP(X)                                                                       \
    /* --- a broker process ends: killed, panicked or without power --- */                         \
    X(LEADER_DIES, "leader-dies", "A partition leader's process died.")                            \
    X(DIES_BEFORE_ACK, "leader-dies-between-flush-and-acknowledgement",                            \
      "A leader died while a sink held durable records that the exporter had not yet "             \
      "acknowledged.")                                                                             \
    X(DIES_IN_CALL, "broker-dies-in-exporter-call", "A process died during an exporter call.")     \
    X(DIES_UNCOMMITTED, "leader-dies-with-uncommitted-entries",                                    \
      "A leader died when its log held entries that were not committed.")                          \
    X(DIES_RECEIVING, "broker-dies-during-install",                                                \
      "A process died while it was receiving a snapshot.")                                         \
    X(DIES_SENDING, "leader-dies-while-it-sends-a-snapshot",                                       \
      "A leader died while a follower was receiving a snapshot from it.")                          \
    X(DIES_STARTING, "broker-dies-while-starting",                                                 \
      "A process died before all of its replicas had started.")                                    \
    X(MAJORITY_DOWN, "majority-down", "A partition lost its majority because a process died.")     \
    X(ALL_DOWN, "all-brokers-down", "The last running process died.")                              \
    /* --- leaders --- */                                                                          \
    X(ROLE_ENDS_IN_CALL, "role-change-during-exporter-call",                                       \
      "A leader stepped down during an exporter call.")                                            \
    X(TWO_LEADERS, "two-leaders-at-once",                                                          \
      "A replica became leader while another one still considered itself leader.")                 \
    X(OLD_LEADER_WAKES, "stopped-leader-wakes-up-deposed",                                         \
      "A leader's process was frozen and resumed after another replica had become leader.")        \
    X(LEADS_PAUSED, "leader-starts-with-exporting-paused",                                         \
      "A new leader's exporters started while exporting was paused or soft-paused.")               \
    X(FAULT_WITHOUT_LEADER, "fault-during-election",                                               \
      "A fault began while a partition had no leader.")                                            \
    X(FAULTS_OVERLAP, "three-faults-at-once", "A fault began while two others were active.")       \
    /* --- disks and clocks --- */                                                                 \
    X(FULL_IN_INSTALL, "disk-fills-during-install",                                                \
      "A replica ran out of disk space while it was receiving a snapshot.")                        \
    X(FULL_AT_LEADER, "disk-nearly-full-at-leader",                                                \
      "The free space of a leader's disk fell below a watermark.")                                 \
    X(FULL_EVERYWHERE, "all-disks-nearly-full",                                                    \
      "The free space of every broker's disk was below a watermark.")                              \
    X(ERROR_AT_LEADER, "disk-error-at-leader", "A disk operation failed on a leader.")             \
    X(DAMAGED_DOWN, "disk-damaged-while-down",                                                     \
      "A broker's stored data changed while its process was not running.")                         \
    X(CLOCK_BACK_AT_LEADER, "clock-goes-back-at-leader", "A leader's wall clock was set back.")    \
    /* --- the liveness phase --- */                                                               \
    X(CORE_PROGRESS, "core-progresses-despite-faults",                                             \
      "The stable core reached all its goals while faults continued outside it.")                  \
    X(OUTSIDER_LEADS, "leader-outside-core-healed",                                                \
      "A broker outside the stable core was healed, because the core followed it as leader.")      \
    /* --- what clients and sinks see --- */                                                       \
    X(OUTCOME_UNKNOWN, "request-outcome-unknown", "A client request timed out.")                   \
    X(EXPORTED_AGAIN, "record-exported-again-by-next-leader",                                      \
      "A broker exported a record that another broker had exported before.")

enum sim_situation {
#define SIM_SITUATION_ENUM(number, name, what) SIM_MET_##number,
    SIM_SITUATION_FIRST = WG_SITUATION_COUNT - 1, /* the first of the world follows the engine's */
    SIM_SITUATION_MAP(SIM_SITUATION_ENUM)
#undef SIM_SITUATION_ENUM
    SIM_SITUATION_COUNT
};

#endif
