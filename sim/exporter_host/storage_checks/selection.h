/* Tells records that an exporter leaves out on purpose from records that it loses. */
#ifndef SIM_STORAGE_CHECKS_SELECTION_H
#define SIM_STORAGE_CHECKS_SELECTION_H

#include "sim/exporter_host/storage_checks/subject.h"
#include "sim/judges/judge.h"

struct sim_reference;

/* Whether `contents` has lacked a record of `feed` that the reference run stores. */
bool sim_lacks_stored_record(const struct sim_subject *subject, const struct sim_judges *judges,
                             const struct sim_reference *reference, const struct sim_feed *feed);
/* For an exporter whose `contents` lacks acknowledged records: adds findings for those of `feed`
 * that it does not store by design. false: the scenario is at fault, and `message` says why. */
bool sim_check_selection(struct sim_subject *subject, const struct sim_judges *judges,
                         const struct sim_feed *feed, char *message, size_t size);
/* Before any reference run: adds findings for the records that a cap has removed. Returns the newer
 * ones; the caller frees `records`. */
struct sim_feed sim_excuse_capped(struct sim_subject *subject, const struct sim_judges *judges);

/* Equal for records that no rule or declared filter tells apart. Also gives the key of the record's
 * process instance, or 0. */
uint64_t sim_selection_hash(const struct sim_subject *subject,
                            const struct sim_offered_record *offered, wg_key *ret_instance);

#endif
