/* A log that differs from that of a run in one respect, which may explain a wrong prediction. */
#ifndef SIM_STORAGE_CHECKS_CHANGED_FEED_H
#define SIM_STORAGE_CHECKS_CHANGED_FEED_H

#include "sim/exporter_host/storage_checks/subject.h"
#include "sim/sinks/model/prediction.h"

struct sim_change {
    const struct sim_subject *subject;
    const struct sim_feed *feed;
    const struct sim_prediction *prediction; /* its log has the records of `feed` */
    const struct sim_miss *miss;
    /* Results. */
    struct sim_offered records;
    struct text words; /* such as "with ordinary values" */
};

/* Each returns false if it has nothing to change. Otherwise it has added the records. */
typedef bool sim_changer(struct sim_change *change);

/* The value that the cell should have is an ordinary one. Times and positions move together. */
sim_changer sim_change_value;
/* So are the values that `rewrite` has put into the entity, except in the fields of `selectsBy`. */
sim_changer sim_change_drawn_values;
/* The entity ends in a way that is known to close its row. */
sim_changer sim_change_ending;
/* Other process instances are missing, apart from those that call it or that it calls. */
sim_changer sim_change_neighbours;

#endif
