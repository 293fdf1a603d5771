/* Judges of checkpoints and backups: hand-made logs of two partitions, and a store in memory. */
#include "sim/judges/response.h"
#include "sim/judges/rule.h"
#include "unit/judges/judge_world.h"

#include "waggle/command_message.h"
#include "waggle/store.h"

#include <stdio.h>

/* --- a store ---------------------------------------------------------------------------------- */

#define OBJECTS 12u

struct thing {
    char name[160];
    uint8_t bytes[WORLD_SEGMENT_BYTES];
    uint32_t len;
    bool damaged;
};

static struct thing things[OBJECTS]; /* in the order of their names, as far as tests need it */

static void look(void *ctx, const char *prefix,
                 void (*each)(void *, const char *name, uint64_t size, bool damaged),
                 void *each_ctx) {
    (void)ctx;
    for (uint32_t i = 0; i < OBJECTS; i++) {
        if (things[i].name[0] != 0 && strncmp(things[i].name, prefix, strlen(prefix)) == 0) {
            each(each_ctx, things[i].name, things[i].len, things[i].damaged);
        }
    }
}

static uint64_t read_thing(void *ctx, const char *name, uint64_t offset, void *out, uint64_t len) {
    (void)ctx;
    for (uint32_t i = 0; i < OBJECTS; i++) {
        if (strcmp(things[i].name, name) == 0 && offset < things[i].len) {
            len = len < things[i].len - offset ? len : things[i].len - offset;
            memcpy(out, things[i].bytes + offset, len);
            return len;
        }
    }
    return 0;
}

static struct thing *place(const char *name) {
    struct thing *free_one = NULL;
    for (uint32_t i = 0; i < OBJECTS; i++) {
        if (strcmp(things[i].name, name) == 0) {
            return &things[i];
        }
        free_one = free_one == NULL && things[i].name[0] == 0 ? &things[i] : free_one;
    }
    assert_non_null(free_one);
    snprintf(free_one->name, sizeof free_one->name, "%s", name);
    return free_one;
}

static void tell(struct world *w, enum wg_store_call_kind kind, const char *name) {
    struct sim_fact fact = {.kind = SIM_FACT_OBJECT,
                            .at = ++w->now,
                            .partition = 1,
                            .a = kind,
                            .b = WG_STORE_OK,
                            .ptr = name,
                            .len = (uint32_t)strlen(name)};
    sim_judges_fact(w->judges, &fact);
}

static void put(struct world *w, const char *name, const void *bytes, uint32_t len) {
    struct thing *thing = place(name);
    memcpy(thing->bytes, bytes, len);
    thing->len = len;
    tell(w, WG_STORE_PUT, name);
}

static void drop(struct world *w, const char *name) {
    place(name)->name[0] = 0;
    tell(w, WG_STORE_DELETE, name);
}

#define MANIFEST "manifests/1/7/0/manifest.json"
#define SNAPSHOT "2-1-2-2"

static void manifest(struct world *w, const char *state, wg_position cut, bool snapshot) {
    char text[800];
    const char *files = "{\"name\":\"" SNAPSHOT ".checksum\"},{\"name\":\"state.bin\"},"
                        "{\"name\":\"zeebe.metadata\"}";
    int len =
        snprintf(text, sizeof text,
                 "{\"id\":{\"nodeId\":0,\"partitionId\":1,\"checkpointId\":7},\"descriptor\":{%s"
                 "\"checkpointPosition\":%lld,\"numberOfPartitions\":1},\"statusCode\":\"%s\","
                 "\"snapshot\":{\"files\":[%s]},"
                 "\"segments\":{\"files\":[{\"name\":\"raft-1.log\"}]}}",
                 snapshot ? "\"snapshotId\":\"" SNAPSHOT "\"," : "", (long long)cut, state,
                 snapshot ? files : "");
    put(w, MANIFEST, text, (uint32_t)len);
}

static struct world *with_store(void) {
    static struct wg_partition_options partitions[2];
    struct world *w = world_new();
    memset(things, 0, sizeof things);
    sim_judges_free(w->judges);
    partitions[0] = partitions[1] = w->partition;
    partitions[1].id = 2;
    w->setup.partitions = partitions;
    w->setup.partition_count = 2;
    w->setup.exporter_count = 0;
    w->setup.store = (struct sim_store_reader){.look = look, .read = read_thing};
    world_judges(w);
    return w;
}

/* --- backup-states ---------------------------------------------------------------------------- */

static void judge_backup_states_fires_when_a_finished_one_changes(void **unused) {
    (void)unused;
    static const char *const finished[] = {"COMPLETED", "FAILED"};
    for (uint32_t i = 0; i < 4; i++) {
        struct world *w = with_store();
        manifest(w, "IN_PROGRESS", 3, false);
        manifest(w, finished[i / 2], 3, false);
        assert_int_equal(world_count(w, "backup-states"), 0);
        manifest(w, finished[i % 2], 3, false);
        assert_int_equal(world_count(w, "backup-states"), 1);
        world_free(w);
    }
}

/* ADMIN or ADMIN_DONE of a request to delete backup 7. */
static void deletion(struct world *w, enum sim_fact_kind kind) {
    struct sim_fact fact = {.kind = kind,
                            .at = ++w->now,
                            .partition = 1,
                            .a = 1,
                            .b = WG_ADMIN_DELETE_BACKUP,
                            .more = 7};
    sim_judges_fact(w->judges, &fact);
}

static void a_confirmed_deletion_leaves_no_manifest(void **unused) {
    (void)unused;
    for (uint32_t dropped = 0; dropped < 2; dropped++) {
        struct world *w = with_store();
        manifest(w, "FAILED", 3, false);
        deletion(w, SIM_FACT_ADMIN);
        if (dropped != 0) {
            drop(w, MANIFEST);
        }
        deletion(w, SIM_FACT_ADMIN_DONE);
        assert_int_equal(world_count(w, "backup-deletion"), !dropped);
        world_free(w);
    }
}

/* How often backup-status objects to a 404 for a request at that time. */
static uint32_t not_found(struct world *w, wg_time asked) {
    uint32_t before = world_count(w, "backup-status");
    struct sim_response response = {.subject = SIM_OF_BACKUP_STATUS,
                                    .asked = asked,
                                    .status = 404,
                                    .body = "",
                                    .replicas_succeeded = true,
                                    .backup = 7};
    sim_judges_response(w->judges, ++w->now, response);
    return world_count(w, "backup-status") - before;
}

static void a_status_may_show_any_moment_since_its_request(void **unused) {
    (void)unused;
    struct world *w = with_store();
    wg_time before = w->now;
    manifest(w, "IN_PROGRESS", 3, false);
    wg_time after = ++w->now;
    manifest(w, "FAILED", 3, false);
    assert_int_equal(not_found(w, before), 0);
    assert_int_equal(not_found(w, after), 1);
    drop(w, MANIFEST);
    assert_int_equal(not_found(w, after), 0);
    world_free(w);
}

static void backups_are_deleted_when_they_are_over(void **unused) {
    (void)unused;
    struct world *w = with_store();
    deletion(w, SIM_FACT_ADMIN);
    manifest(w, "IN_PROGRESS", 3, false);
    manifest(w, "FAILED", 3, false);
    put(w, "contents/1/7/0/segments/raft-1.log", "late", 4); /* nobody minds */
    drop(w, MANIFEST);
    manifest(w, "FAILED", 3, false); /* to keep the reason */
    drop(w, MANIFEST);
    manifest(w, "IN_PROGRESS", 3, false);
    world_expect_silence(w);
    drop(w, MANIFEST);
    world_expect_only(w, "backup-states");
    world_free(w);
}

static void files_of_a_completed_one_are_left_alone(void **unused) {
    (void)unused;
    struct world *w = with_store();
    manifest(w, "IN_PROGRESS", 3, false);
    put(w, "contents/1/7/0/segments/raft-1.log", "one", 3);
    world_expect_silence(w);
    manifest(w, "COMPLETED", 3, false);
    put(w, "contents/1/7/1/segments/raft-1.log", "another's", 9);
    assert_int_equal(world_count(w, "backup-states"), 0);
    put(w, "contents/1/7/0/segments/raft-1.log", "two", 3);
    assert_int_equal(world_count(w, "backup-states"), 1);
    world_free(w);
}

/* --- backup-end ------------------------------------------------------------------------------- */

/* Broker 0 is the leader, and runs the services of the given role. */
static struct world *with_leader(enum wg_role services) {
    struct world *w = with_store();
    world_claim(w, 0, WG_CLAIM_ROLE, WG_ROLE_LEADER, 1, 0, 0);
    world_claim(w, 0, WG_CLAIM_TRANSITION, services, 1, 0, 0);
    return w;
}

static void judge_backup_end_needs_a_leader_with_its_services(void **unused) {
    (void)unused;
    for (uint32_t i = 0; i < 2; i++) {
        struct world *w = i == 0 ? with_store() : with_leader(WG_ROLE_FOLLOWER);
        manifest(w, "IN_PROGRESS", 3, false);
        w->now += 10 * WG_MINUTE;
        sim_judges_finish(w->judges, w->now);
        assert_int_equal(world_count(w, "backup-end"), 0);
        world_free(w);
    }
}

static void judge_backup_end_fires_when_one_is_left(void **unused) {
    (void)unused;
    for (uint32_t i = 0; i < 4; i++) {
        struct world *w = with_leader(WG_ROLE_LEADER);
        manifest(w, "IN_PROGRESS", 3, false);
        if (i == 1) {
            manifest(w, "FAILED", 3, false);
        }
        place(MANIFEST)->damaged = i == 2;
        w->now += i == 3 ? WG_MINUTE : 10 * WG_MINUTE;
        sim_judges_finish(w->judges, w->now);
        assert_int_equal(world_count(w, "backup-end"), i == 0);
        world_free(w);
    }
}

/* Backup 6 is deleted during its upload. Its data excuses backup 7 only if it was slow itself and
 * arrived within the last minute. */
static void judge_backup_end_counts_uploads_of_deleted_backups(void **unused) {
    (void)unused;
    static const char failed[] = "{\"statusCode\":\"FAILED\"}";
    static const struct {
        wg_time upload_takes, idle;
        uint32_t violations;
    } cases[] = {{2 * WG_MINUTE, 0, 0}, {WG_SECOND, 0, 1}, {2 * WG_MINUTE, 2 * WG_MINUTE, 1}};
    for (uint32_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct world *w = with_leader(WG_ROLE_LEADER);
        manifest(w, "IN_PROGRESS", 3, false);
        w->now += 10 * WG_MINUTE;
        put(w, "manifests/1/6/0/manifest.json", failed, sizeof failed - 1);
        drop(w, "manifests/1/6/0/manifest.json");
        w->now += cases[i].upload_takes;
        put(w, "contents/1/6/0/segments/raft-1.log", "one", 3);
        w->now += cases[i].idle;
        sim_judges_finish(w->judges, w->now);
        assert_int_equal(world_count(w, "backup-end"), cases[i].violations);
        world_free(w);
    }
}

/* --- backup-restorable ------------------------------------------------------------------------ */

static void put_segment(struct world *w, uint32_t len) {
    put(w, "contents/1/7/0/segments/raft-1.log", w->segments[0][0].cache, len);
}

static void judge_backup_restorable_fires_when_the_log_is_not_whole(void **unused) {
    (void)unused;
    for (uint32_t i = 0; i < 5; i++) {
        struct world *w = with_store();
        world_commands(w, 1, 5);
        manifest(w, "IN_PROGRESS", 4, false);
        uint8_t *bytes = w->segments[0][0].cache;
        uint32_t used = w->segments[0][0].used;
        if (i == 1) {
            bytes[used / 2] ^= 1; /* before the checkpoint */
        } else if (i == 2) {
            bytes[used - 9] ^= 1; /* behind it */
        }
        if (i != 3) {
            put_segment(w, used);
        }
        manifest(w, "COMPLETED", i == 4 ? 9 : 4, false);
        assert_int_equal(world_count(w, "backup-restorable"), i == 1 || i >= 3);
        world_free(w);
    }
}

/* The manifest names raft-1.log, which has the first entries or all of them. */
static void only_segments_of_the_manifest_count(void **unused) {
    (void)unused;
    for (uint32_t split = 0; split < 2; split++) {
        struct world *w = with_store();
        world_commands(w, 1, 2);
        if (split != 0) {
            world_roll(w, 0, 3);
        }
        world_commands(w, 1, 3);
        manifest(w, "IN_PROGRESS", 4, false);
        put_segment(w, w->segments[0][0].used);
        if (split != 0) {
            put(w, "contents/1/7/0/segments/raft-2.log", w->segments[0][1].cache,
                w->segments[0][1].used);
        }
        manifest(w, "COMPLETED", 4, false);
        assert_int_equal(world_count(w, "backup-restorable"), split);
        world_free(w);
    }
}

static void put_state(struct world *w, uint32_t *ret_crc) {
    uint8_t state[28] = "WGST\1";
    uint32_t crc = judge_crc32c(state, 24) * 0x9E3779B1u;
    memcpy(state + 24, &crc, 4);
    *ret_crc = judge_crc32c(state, sizeof state);
    put(w, "contents/1/7/0/snapshot/state.bin", state, sizeof state);
}

static void put_snapshot(struct world *w, int followup, bool wrong_sum) {
    char metadata[120], sums[200];
    uint32_t crc;
    int len = snprintf(metadata, sizeof metadata,
                       "{\"processedPosition\":2,\"exportedPosition\":2,"
                       "\"lastFollowupEventPosition\":%d}", followup);
    put(w, "contents/1/7/0/snapshot/zeebe.metadata", metadata, (uint32_t)len);
    put_state(w, &crc);
    len = snprintf(sums, sizeof sums, "; x\nstate.bin   %08x\nzeebe.metadata   %08x\n", crc,
                   judge_crc32c(metadata, (uint64_t)len) ^ wrong_sum);
    put(w, "contents/1/7/0/snapshot/" SNAPSHOT ".checksum", sums, (uint32_t)len);
}

static void snapshots_lie_before_the_checkpoint(void **unused) {
    (void)unused;
    for (uint32_t i = 0; i < 4; i++) {
        struct world *w = with_store();
        world_commands(w, 1, 5);
        manifest(w, "IN_PROGRESS", 4, true);
        put_segment(w, w->segments[0][0].used);
        put_snapshot(w, i == 1 ? 4 : 3, i == 2);
        if (i == 3) {
            place("contents/1/7/0/snapshot/state.bin")->name[0] = 0;
        }
        manifest(w, "COMPLETED", 4, true);
        assert_int_equal(world_count(w, "backup-restorable"), i > 0);
        world_free(w);
    }
}

/* --- backup-reserved -------------------------------------------------------------------------- */

static void hold(struct world *w, bool begins) {
    world_claim(w, 0, WG_CLAIM_BACKUP_HOLD, 7, begins, 2, 2);
}

static void remove_snapshot(struct world *w) {
    const char *path = "partitions/1/snapshots/" SNAPSHOT ".checksum";
    struct sim_fact fact = {.kind = SIM_FACT_DISK_REMOVED,
                            .at = ++w->now,
                            .ptr = path,
                            .len = (uint32_t)strlen(path)};
    sim_judges_fact(w->judges, &fact);
}

static void judge_backup_reserved_fires_when_something_goes(void **unused) {
    (void)unused;
    for (uint32_t i = 0; i < 5; i++) {
        struct world *w = with_store();
        hold(w, true);
        if (i == 1) {
            hold(w, false);
        }
        if (i == 2) {
            judge_backup_reserved_rule.on.cut(w->judges, 0, 1, 3);
        } else if (i == 3) {
            judge_backup_reserved_rule.on.cut(w->judges, 0, 1, 4);
        } else {
            remove_snapshot(w);
        }
        w->now += i == 4 ? WG_MS : WG_SECOND; /* the job that lets it go has not ended */
        hold(w, false);
        assert_int_equal(world_count(w, "backup-reserved"), i == 0 || i == 3);
        world_free(w);
    }
}

/* Backup 7 changes to a newer snapshot of entry 2, just after backup 6 has ended. */
static void judge_backup_reserved_follows_a_change_of_the_snapshot(void **unused) {
    (void)unused;
    for (uint64_t first = 1; first <= 2; first++) {
        struct world *w = with_store();
        world_claim(w, 0, WG_CLAIM_BACKUP_HOLD, 6, true, 2, first);
        world_claim(w, 0, WG_CLAIM_BACKUP_HOLD, 7, true, 2, first);
        world_claim(w, 0, WG_CLAIM_BACKUP_HOLD, 6, false, 2, first);
        world_claim(w, 0, WG_CLAIM_BACKUP_HOLD, 7, true, 2, first + 1);
        world_claim(w, 0, WG_CLAIM_BACKUP_HOLD, 7, false, 2, first);
        remove_snapshot(w); /* that of position 2 */
        w->now += WG_SECOND;
        world_claim(w, 0, WG_CLAIM_BACKUP_HOLD, 7, false, 2, first + 1);
        assert_int_equal(world_count(w, "backup-reserved"), first == 1);
        world_free(w);
    }
}

static void judge_backup_reserved_tells_snapshots_of_one_entry_apart(void **unused) {
    (void)unused;
    for (uint64_t exported = 1; exported <= 2; exported++) {
        struct world *w = with_store();
        world_claim(w, 0, WG_CLAIM_SNAPSHOT, 2, 1, 2, exported);
        hold(w, true);
        remove_snapshot(w);
        w->now += WG_SECOND;
        hold(w, false);
        assert_int_equal(world_count(w, "backup-reserved"), exported == 2);
        world_free(w);
    }
}

/* --- records ---------------------------------------------------------------------------------- */

/* An event that follows from `command` is committed, alone in its entry. */
static void event(struct world *w, wg_partition_id p, wg_position command, uint8_t value_type,
                  uint8_t intent, struct judge_detail detail) {
    struct judge_record record = {.position = command + 1,
                                  .source = command,
                                  .key = 5,
                                  .record_type = WG_EVENT,
                                  .value_type = value_type,
                                  .intent = intent,
                                  .detail = 1};
    struct judge_entry entry = {
        .records = &record, .count = 1, .details = &detail, .detail_count = 1};
    judge_checkpoint_ids_rule.on.entry(w->judges, p, &entry);
    judge_backup_cut_rule.on.entry(w->judges, p, &entry);
}

static void checkpoint(struct world *w, wg_partition_id p, wg_position command, uint8_t intent,
                       int64_t id, wg_position cut) {
    event(w, p, command, WG_VT_CHECKPOINT, intent,
          (struct judge_detail){.checkpoint = id, .cut = cut});
}

static void judge_checkpoint_ids_fires_when_one_comes_again(void **unused) {
    (void)unused;
    struct world *w = with_store();
    checkpoint(w, 1, 10, WG_CHECKPOINT_CREATED, 3, 10);
    checkpoint(w, 2, 10, WG_CHECKPOINT_CREATED, 3, 10);
    checkpoint(w, 1, 20, WG_CHECKPOINT_IGNORED, 3, 10);
    checkpoint(w, 1, 30, WG_CHECKPOINT_CREATED, 5, 30);
    world_expect_silence(w);
    checkpoint(w, 1, 40, WG_CHECKPOINT_CREATED, 5, 40);
    assert_int_equal(world_count(w, "checkpoint-ids"), 1);
    checkpoint(w, 1, 50, WG_CHECKPOINT_IGNORED, 5, 30);
    assert_int_equal(world_count(w, "checkpoint-ids"), 2);
    checkpoint(w, 1, 60, WG_CHECKPOINT_CREATED, 6, 59);
    assert_int_equal(world_count(w, "checkpoint-ids"), 3);
    world_free(w);
}

/* Partition `to` commits a command that the other one sent after processing `cause`. */
static void command_arrives(struct world *w, wg_partition_id to, wg_position cause,
                            wg_position position) {
    struct judge_record command = {.position = position, .record_type = WG_COMMAND};
    struct judge_entry entry = {
        .records = &command, .count = 1, .origin = {3 - to, 1, cause, cause + 1}};
    judge_backup_cut_rule.on.entry(w->judges, to, &entry);
}

/* The first DELETE is rejected and acknowledged. The subscription is deleted only by a second one,
 * after the checkpoint, which did not cause the instance's DELETED. */
static void delete_that_overtakes_its_create_keeps_the_cut(void **unused) {
    (void)unused;
    struct world *w = with_store();
    struct judge_detail waiter = {.waiter = 9, .message = -1};
    command_arrives(w, 2, 40, 50);
    command_arrives(w, 1, 50, 60);
    event(w, 1, 60, WG_VT_PROCESS_MESSAGE_SUBSCRIPTION, WG_PROCESS_SUBSCRIPTION_DELETED, waiter);
    checkpoint(w, 1, 100, WG_CHECKPOINT_CREATED, 3, 100);
    checkpoint(w, 2, 100, WG_CHECKPOINT_CREATED, 3, 100);
    command_arrives(w, 2, 140, 150);
    event(w, 2, 150, WG_VT_MESSAGE_SUBSCRIPTION, WG_MESSAGE_SUBSCRIPTION_DELETED, waiter);
    judge_backup_cut_rule.on.finish(w->judges);
    world_expect_silence(w);
    world_free(w);
}

/* Instances in partition 1, messages in 2. Only who asks behind his checkpoint and is heard before
 * the other one's breaks the cut. */
static void judge_backup_cut_fires_when_a_message_crosses_it(void **unused) {
    (void)unused;
    for (uint32_t i = 0; i < 4; i++) {
        struct world *w = with_store();
        wg_position asks = i / 2 == 0 ? 50 : 150, heard = i % 2 == 0 ? 50 : 150;
        command_arrives(w, 2, asks, heard);
        checkpoint(w, 1, 100, WG_CHECKPOINT_CREATED, 3, 100);
        checkpoint(w, 2, 100, WG_CHECKPOINT_CREATED, 3, 100);
        judge_backup_cut_rule.on.finish(w->judges);
        assert_int_equal(world_count(w, "backup-cut"), i == 2);
        world_free(w);
    }
}

static void origin_is_found_by_term_and_position_or_reported_missing(void **unused) {
    (void)unused;
    for (uint32_t i = 0; i < 4; i++) {
        struct world *w = with_store();
        struct wg_command_message message = {.head.partition = 1, .origin = {2, 1, 150, 151}};
        struct world_record command = {.record_type = WG_COMMAND,
                                       .value_type = WG_VT_MESSAGE_SUBSCRIPTION};
        sim_judges_command_written(w->judges, &message.head, 2 - i / 2, w->next_position + i % 2);
        world_entry(w, 2, &command, 1);
        checkpoint(w, 1, 100, WG_CHECKPOINT_CREATED, 3, 100);
        checkpoint(w, 2, 100, WG_CHECKPOINT_CREATED, 3, 100);
        judge_backup_cut_rule.on.finish(w->judges);
        assert_int_equal(world_count(w, "backup-cut"), i == 0);
        const struct sim_not_checked *note = sim_judges_not_checked_at(w->judges, 0);
        assert_string_equal(note == NULL ? "" : note->check, i == 0 ? "" : "backup-cut");
        world_free(w);
    }
}

/* --- backup-kept ------------------------------------------------------------------------------ */

static void name_manifest(char name[64], wg_partition_id p, int64_t id) {
    snprintf(name, 64, "manifests/%u/%lld/0/manifest.json", p, (long long)id);
}

/* The log asks for the checkpoint, and the backup is completed, on partition 1 up to `partitions`.
 */
static void complete(struct world *w, int64_t id, wg_partition_id partitions) {
    static const char text[] = "{\"descriptor\":{},\"statusCode\":\"COMPLETED\"}";
    struct judge_record command = {
        .record_type = WG_COMMAND, .value_type = WG_VT_CHECKPOINT, .checkpoint = id};
    struct judge_entry entry = {.records = &command, .count = 1};
    for (wg_partition_id p = 1; p <= partitions; p++) {
        char name[64];
        name_manifest(name, p, id);
        judge_backup_kept_rule.on.entry(w->judges, p, &entry);
        put(w, name, text, sizeof text - 1);
    }
}

static void judge_backup_kept_fires_when_the_newest_goes(void **unused) {
    (void)unused;
    for (uint32_t i = 0; i < 4; i++) {
        struct world *w = with_store();
        char name[64];
        w->setup.keeps_backups = i != 3;
        complete(w, 5, 2);
        complete(w, 6, i == 0 ? 2 : 1); /* on all partitions, or on one */
        complete(w, 4, 2);              /* older */
        name_manifest(name, 2, i == 2 ? 4 : 5);
        drop(w, name);
        assert_int_equal(world_count(w, "backup-kept"), i == 1);
        name_manifest(name, 1, i == 2 ? 4 : 5); /* the rest of it */
        drop(w, name);
        assert_int_equal(world_count(w, "backup-kept"), i == 1);
        world_free(w);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(judge_backup_kept_fires_when_the_newest_goes),
        cmocka_unit_test(judge_backup_states_fires_when_a_finished_one_changes),
        cmocka_unit_test(a_confirmed_deletion_leaves_no_manifest),
        cmocka_unit_test(a_status_may_show_any_moment_since_its_request),
        cmocka_unit_test(backups_are_deleted_when_they_are_over),
        cmocka_unit_test(files_of_a_completed_one_are_left_alone),
        cmocka_unit_test(judge_backup_end_needs_a_leader_with_its_services),
        cmocka_unit_test(judge_backup_end_fires_when_one_is_left),
        cmocka_unit_test(judge_backup_end_counts_uploads_of_deleted_backups),
        cmocka_unit_test(judge_backup_restorable_fires_when_the_log_is_not_whole),
        cmocka_unit_test(only_segments_of_the_manifest_count),
        cmocka_unit_test(snapshots_lie_before_the_checkpoint),
        cmocka_unit_test(judge_backup_reserved_follows_a_change_of_the_snapshot),
        cmocka_unit_test(judge_backup_reserved_tells_snapshots_of_one_entry_apart),
        cmocka_unit_test(judge_backup_reserved_fires_when_something_goes),
        cmocka_unit_test(judge_checkpoint_ids_fires_when_one_comes_again),
        cmocka_unit_test(delete_that_overtakes_its_create_keeps_the_cut),
        cmocka_unit_test(judge_backup_cut_fires_when_a_message_crosses_it),
        cmocka_unit_test(origin_is_found_by_term_and_position_or_reported_missing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
