/* The backup service of a leader over snapshots and segments on a disk in memory: what a backup
 * consists of, when it fails, what becomes of those that others have left. */
#include "backup/service.h"
#include "seams/exporter_rows.h"
#include "tests/unit/backup/harness.h"

#include <stdio.h>

enum { CUT = 100, REQUEST = 5 };

struct broker {
    struct world world;
    struct wg_node_options options;
    struct wg_snapshots *snapshots;
    struct wg_backups *backups;
    uint32_t calls;
    struct wg_effect reply; /* the last one; `backups` is a reference */
    bool replied;
    wg_time later; /* when it looks for unfinished backups again; 0 = not */
};

static struct broker broker_new(uint64_t quirks) {
    struct broker b = {.calls = 0};
    void *world;
    (void)begin_store(&world);
    b.world = *(struct world *)world;
    struct wg_snapshot_options where = {"partitions/1", 1};
    assert_int_equal(wg_snapshots_open(b.world.env, &where, &b.snapshots), WG_OK);
    make_file(&b.world, "partitions/1/raft-1.log", 3000);
    make_file(&b.world, "partitions/1/raft-2.log", 0); /* prepared for later */
    make_file(&b.world, "partitions/1/raft-meta-a", 10);
    b.options.quirks = quirks;
    b.options.backup = (struct wg_backup_options){.store = WG_BACKUPS_AS_FILES, .partitions = 3};
    return b;
}

static void lead(struct broker *b) {
    wg_backups_free(b->backups);
    b->backups = wg_backups_new(b->world.env, &b->options, 1, "partitions/1", b->snapshots,
                                &b->calls);
}

static void drop_reply(struct broker *b) {
    if (b->replied) {
        wg_buf_unref(b->reply.u.admin_reply.backups);
    }
    b->replied = false;
}

/* Forgets what the service asked for. */
static void store_is_silent(struct broker *b) {
    uint32_t count;
    const struct wg_effect *effects = test_env_effects(b->world.env, &count);
    for (uint32_t i = 0; i < count; i++) {
        if (effects[i].kind == WG_EFFECT_STORE_CALL) {
            wg_buf_unref(effects[i].u.store->content);
            wg_free(b->world.env, effects[i].u.store, sizeof *effects[i].u.store);
        }
    }
    test_env_clear_effects(b->world.env);
}

static void broker_free(struct broker *b) {
    wg_backups_free(b->backups);
    store_is_silent(b);
    drop_reply(b);
    wg_snapshots_close(b->snapshots);
    void *world = &b->world;
    (void)end(&world);
}

static void step(struct broker *b, const struct wg_event *event) {
    b->world.env->now = b->world.now;
    wg_backups_step(b->backups, event);
}

static void carry_out(struct broker *b, const struct wg_effect *effect) {
    struct wg_store_answer answer;
    struct wg_event event = {.kind = WG_EVENT_STORE_ANSWER, .u.answer = &answer};
    if (effect->kind == WG_EFFECT_STORE_CALL) {
        struct wg_store_call call = *effect->u.store;
        wg_free(b->world.env, effect->u.store, sizeof call);
        mem_store_call(b->world.store, &call, &answer);
        step(b, &event);
    } else if (effect->kind == WG_EFFECT_ADMIN_REPLY) {
        drop_reply(b);
        b->reply = *effect;
        b->replied = true;
    } else if (effect->kind == WG_EFFECT_TIMER) {
        event = (struct wg_event){.kind = WG_EVENT_TIMER, .u.timer = effect->u.timer.slot};
        assert_true(wg_backups_is_timer(&event));
        if (effect->u.timer.at > b->world.now + 30 * WG_SECOND) {
            b->later = effect->u.timer.at;
            return;
        }
        b->world.now = effect->u.timer.at > b->world.now ? effect->u.timer.at : b->world.now;
        step(b, &event);
    }
}

/* Carries out what the service has asked for so far; false if that is nothing. */
static bool respond_once(struct broker *b) {
    uint32_t count;
    struct wg_effect taken[64];
    const struct wg_effect *effects = test_env_effects(b->world.env, &count);
    assert_true(count <= 64);
    for (uint32_t i = 0; i < count; i++) {
        taken[i] = effects[i];
    }
    test_env_clear_effects(b->world.env);
    for (uint32_t i = 0; i < count; i++) {
        carry_out(b, &taken[i]);
    }
    return count > 0;
}

/* Until the service waits for nothing. */
static void settle(struct broker *b) {
    while (respond_once(b)) {
    }
}

static void look_again(struct broker *b) {
    struct wg_event event = {.kind = WG_EVENT_TIMER};
    assert_true(b->later > b->world.now);
    b->world.now = b->later;
    b->later = 0;
    step(b, &event);
    settle(b);
}

static void begin_taking(struct broker *b, int64_t id) {
    b->world.env->now = b->world.now;
    wg_backups_hold(b->backups, id);
    wg_backups_take(b->backups, id, CUT);
}

static void take(struct broker *b, int64_t id) {
    begin_taking(b, id);
    settle(b);
}

static struct wg_snapshot_id snapshot(struct broker *b, wg_index index, wg_position processed,
                                      wg_position followup, wg_position exported) {
    struct wg_snapshot_id id = {index, 1, processed, exported};
    struct wg_exporter_row row = {.position = exported};
    struct wg_state *state = wg_state_new(b->world.env);
    wg_exporter_row_put(state, "sink", &row);
    struct wg_state_checkpoint *checkpoint = wg_state_checkpoint_take(state);
    assert_int_equal(wg_snapshots_persist(b->snapshots, &id, checkpoint, followup), WG_OK);
    wg_state_checkpoint_free(checkpoint);
    wg_state_free(state);
    return id;
}

static struct found backup(struct broker *b, int64_t id) {
    return find(&b->world, (struct wg_backup_key){WG_BACKUP_ANY, 1, (uint64_t)id});
}

static void expect(struct broker *b, int64_t id, enum wg_backup_status status, const char *why) {
    struct found found = backup(b, id);
    assert_int_equal(found.count, 1);
    assert_int_equal(found.backup, status);
    assert_string_equal(found.why, why);
}

static bool stores(const struct broker *b, const char *name) {
    return mem_store_get(b->world.store, name) != NULL;
}

/* Nothing is kept for backups any more: the next snapshot is the only one, and bounds the log. */
static void expect_released(struct broker *b) {
    struct wg_snapshot_id ids[WG_SNAPSHOTS_MAX];
    snapshot(b, 1000, 1000, 1000, 1000);
    assert_int_equal(wg_snapshots_available(b->snapshots, ids), 1);
    assert_int_equal(wg_snapshots_compaction_bound(b->snapshots), 1000);
}

/* --- what it consists of ---------------------------------------------------------------------- */

static void backup_has_snapshot_and_segments(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    snapshot(&b, 7, 50, 60, 40);
    lead(&b);
    take(&b, 3);
    expect(&b, 3, WG_BACKUP_COMPLETED, "");
    assert_string_equal(backup(&b, 3).snapshot_id, "7-1-50-40");
    assert_true(stores(&b, "contents/1/3/0/segments/raft-1.log"));
    assert_false(stores(&b, "contents/1/3/0/segments/raft-2.log"));
    assert_true(stores(&b, "contents/1/3/0/snapshot/7-1-50-40.checksum"));
    assert_true(stores(&b, "contents/1/3/0/snapshot/state.bin"));
    assert_true(stores(&b, "contents/1/3/0/snapshot/zeebe.metadata"));
    expect_released(&b);
    broker_free(&b);
}

static void partition_without_snapshot_has_its_whole_log(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    lead(&b);
    begin_taking(&b, 3);
    snapshot(&b, 7, 150, 160, 140); /* comes too late, and must not cut the log */
    assert_int_equal(wg_snapshots_compaction_bound(b.snapshots), 0);
    settle(&b);
    expect(&b, 3, WG_BACKUP_COMPLETED, "");
    assert_string_equal(backup(&b, 3).snapshot_id, "");
    assert_int_equal(mem_store_objects(b.world.store), 2); /* the manifest and raft-1.log */
    expect_released(&b);
    broker_free(&b);
}

static void expect_snapshot(wg_position processed, wg_position followup, wg_position exported,
                            uint64_t quirks, bool fits) {
    struct broker b = broker_new(quirks);
    snapshot(&b, 7, processed, followup, exported);
    lead(&b);
    take(&b, 3);
    expect(&b, 3, fits ? WG_BACKUP_COMPLETED : WG_BACKUP_FAILED,
           fits ? "" : "no snapshot lies before the checkpoint");
    expect_released(&b);
    broker_free(&b);
}

static void snapshot_lies_before_the_checkpoint(void **unused) {
    (void)unused;
    expect_snapshot(CUT - 1, CUT - 1, CUT - 1, 0, true);
    expect_snapshot(CUT, CUT, 1, 0, false);
    expect_snapshot(CUT - 1, CUT, 1, 0, false);
    expect_snapshot(CUT - 1, CUT - 1, CUT, 0, false);
    expect_snapshot(CUT - 1, CUT - 1, CUT, wg_quirk_bit(WG_QUIRK_BACKUP_SKIPS_EXPORTERS), true);
}

/* Of those that others keep as well. */
static void newest_snapshot_that_fits_is_taken(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    for (wg_index i = 1; i < 4; i++) {
        struct wg_snapshot_id id = snapshot(&b, i, (wg_position)i * 40, (wg_position)i * 40, 1);
        assert_int_equal(wg_snapshots_reserve(b.snapshots, &id), WG_OK);
    }
    lead(&b);
    take(&b, 3);
    assert_string_equal(backup(&b, 3).snapshot_id, "2-1-80-1");
    broker_free(&b);
}

/* Places for reservations are few. */
static void next_snapshot_is_taken_where_one_cannot_be_reserved(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    for (wg_index i = 1; i <= 9; i++) {
        struct wg_snapshot_id id = snapshot(&b, i, (wg_position)i * 10, (wg_position)i * 10, 1);
        assert_int_equal(i == 9 ? WG_OK : wg_snapshots_reserve(b.snapshots, &id), WG_OK);
    }
    lead(&b);
    take(&b, 3);
    expect(&b, 3, WG_BACKUP_COMPLETED, "");
    assert_string_equal(backup(&b, 3).snapshot_id, "8-1-80-1");
    broker_free(&b);
}

static void snapshot_is_kept_from_the_checkpoint_on(void **unused) {
    (void)unused;
    for (uint32_t late = 0; late < 2; late++) {
        struct broker b = broker_new(late == 0 ? 0 : wg_quirk_bit(WG_QUIRK_RESERVED_LATE));
        snapshot(&b, 7, 50, 50, 40);
        lead(&b);
        begin_taking(&b, 3);
        snapshot(&b, 8, 150, 150, 40);
        settle(&b);
        expect(&b, 3, late == 0 ? WG_BACKUP_COMPLETED : WG_BACKUP_FAILED,
               late == 0 ? "" : "no snapshot lies before the checkpoint");
        broker_free(&b);
    }
}

static void several_backups_go_on_at_once(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    snapshot(&b, 7, 50, 50, 40);
    lead(&b);
    for (int64_t id = 1; id <= 4; id++) {
        begin_taking(&b, id);
    }
    settle(&b);
    for (int64_t id = 1; id <= 4; id++) {
        expect(&b, id, WG_BACKUP_COMPLETED, "");
    }
    expect_released(&b);
    broker_free(&b);
}

/* --- when it fails ---------------------------------------------------------------------------- */

static void snapshot_that_cannot_be_reserved_fails_it(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    snapshot(&b, 7, 50, 50, 40);
    lead(&b);
    for (int64_t id = 1; id <= 16; id++) {
        begin_taking(&b, id);
    }
    store_is_silent(&b);
    take(&b, 17);
    expect(&b, 17, WG_BACKUP_FAILED, "the snapshot could not be reserved");
    broker_free(&b);
}

static void files_that_cannot_be_read_fail_it(void **unused) {
    (void)unused;
    static const char *const paths[] = {"partitions/1/snapshots/7-1-50-40/state.bin",
                                        "partitions/1/snapshots/7-1-50-40.checksum"};
    for (uint32_t i = 0; i < 2; i++) {
        struct broker b = broker_new(0);
        snapshot(&b, 7, 50, 50, 40);
        lead(&b);
        assert_int_equal(b.world.env->disk_ops->remove(b.world.disk, paths[i]), WG_OK);
        take(&b, 3);
        assert_int_equal(backup(&b, 3).backup, WG_BACKUP_FAILED);
        expect_released(&b);
        broker_free(&b);
    }
}

static void remove_segment(struct world *world) {
    assert_int_equal(world->env->disk_ops->remove(world->disk, "partitions/1/raft-1.log"), WG_OK);
}

static void segment_that_vanishes_fails_it(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    lead(&b);
    begin_taking(&b, 3);
    mem_store_arm(b.world.store, MEM_STORE_BUSY, 1, 1); /* the manifest has to wait */
    for (uint32_t i = 0; i < 2; i++) { /* look, then begin */
        struct wg_effect effect = *test_env_effects(b.world.env, &(uint32_t){0});
        test_env_clear_effects(b.world.env);
        carry_out(&b, &effect);
    }
    remove_segment(&b.world);
    settle(&b);
    assert_int_equal(backup(&b, 3).backup, WG_BACKUP_FAILED);
    broker_free(&b);
}

static void store_that_refuses_fails_it(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    lead(&b);
    mem_store_arm(b.world.store, MEM_STORE_DENIED, 3, 1); /* list, get, put manifest, put file */
    take(&b, 3);
    assert_int_equal(backup(&b, 3).backup, WG_BACKUP_FAILED);
    expect_released(&b);
    broker_free(&b);
}

static void backup_in_a_store_that_cannot_list_is_failed(void **unused) {
    (void)unused;
    for (uint32_t quirk = 0; quirk < 2; quirk++) {
        struct broker b = broker_new(quirk == 0 ? 0 : wg_quirk_bit(WG_QUIRK_BACKUP_UNSEEN));
        lead(&b);
        mem_store_arm(b.world.store, MEM_STORE_DENIED, 0, 1);
        take(&b, 3);
        assert_int_equal(backup(&b, 3).count, quirk == 0);
        expect_released(&b);
        broker_free(&b);
    }
}

static void end_of_leadership_releases_all(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    snapshot(&b, 7, 50, 50, 40);
    lead(&b);
    begin_taking(&b, 3);
    begin_taking(&b, 4);
    store_is_silent(&b);
    lead(&b);
    expect_released(&b);
    broker_free(&b);
}

/* --- those of others -------------------------------------------------------------------------- */

static void make_in_progress(struct broker *b, uint32_t node, int64_t id) {
    char name[64];
    char text[512];
    snprintf(name, sizeof name, "manifests/1/%lld/%u/manifest.json", (long long)id, node);
    snprintf(
        text, sizeof text,
        "{\"id\":{\"nodeId\":%u,\"partitionId\":1,\"checkpointId\":%lld},\"descriptor\":{"
        "\"checkpointPosition\":9,\"numberOfPartitions\":3,\"brokerVersion\":\"8.6.0\"},"
        "\"statusCode\":\"IN_PROGRESS\",\"snapshot\":{\"files\":[]},\"segments\":{\"files\":[]}"
        ",\"createdAt\":\"2023-11-14T22:13:20Z\",\"modifiedAt\":\"2023-11-14T22:13:20Z\"}",
        node, (long long)id);
    mem_store_put(b->world.store, name, text);
}

static void completed_backup_is_not_taken_again(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    make_files(&b.world);
    assert_int_equal(save(&b.world, 2, 1, 3), WG_OK);
    uint32_t before = mem_store_objects(b.world.store);
    lead(&b);
    take(&b, 3);
    assert_int_equal(mem_store_objects(b.world.store), before);
    expect(&b, 3, WG_BACKUP_COMPLETED, "");
    broker_free(&b);
}

static void failed_backup_is_not_taken_again(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    assert_int_equal(mark(&b.world, 2, 1, 3, "so it was"), WG_OK);
    lead(&b);
    take(&b, 3);
    expect(&b, 3, WG_BACKUP_FAILED, "so it was");
    broker_free(&b);
}

/* The predecessor made the same checkpoint and saved what it had, but nobody knows that it did. */
static void unfinished_backup_of_predecessor_is_failed(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    make_in_progress(&b, 2, 3);
    lead(&b);
    take(&b, 3);
    expect(&b, 3, WG_BACKUP_FAILED,
           "the partition's leader changed while the backup was taken");
    expect_released(&b);
    broker_free(&b);
    b = broker_new(wg_quirk_bit(WG_QUIRK_BACKUP_UNFINISHED));
    make_in_progress(&b, 2, 3);
    lead(&b);
    take(&b, 3);
    expect(&b, 3, WG_BACKUP_IN_PROGRESS, "");
    broker_free(&b);
}

static void new_leader_fails_what_is_left(void **unused) {
    (void)unused;
    for (uint32_t quirk = 0; quirk < 2; quirk++) {
        struct broker b = broker_new(quirk == 0 ? 0 : wg_quirk_bit(WG_QUIRK_ONLY_LATEST_FAILS));
        make_files(&b.world);
        assert_int_equal(save(&b.world, 2, 1, 1), WG_OK);
        make_in_progress(&b, 2, 2);
        make_in_progress(&b, 1, 3);
        make_in_progress(&b, 0, 4); /* this leader's own, by now */
        lead(&b);
        wg_backups_recover(b.backups, 3);
        settle(&b);
        assert_int_equal(backup(&b, 1).backup, WG_BACKUP_COMPLETED);
        assert_int_equal(backup(&b, 2).backup,
                         quirk == 0 ? WG_BACKUP_FAILED : WG_BACKUP_IN_PROGRESS);
        assert_int_equal(backup(&b, 3).backup, WG_BACKUP_FAILED);
        assert_int_equal(backup(&b, 4).backup, WG_BACKUP_IN_PROGRESS);
        broker_free(&b);
    }
}

/* The store could not be told, neither by him who took it nor by his successor. */
static void what_is_left_is_looked_for_again(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    make_in_progress(&b, 2, 3);
    lead(&b);
    mem_store_arm(b.world.store, MEM_STORE_DENIED, 0, 1);
    wg_backups_recover(b.backups, 3);
    settle(&b);
    assert_int_equal(backup(&b, 3).backup, WG_BACKUP_IN_PROGRESS);
    look_again(&b);
    expect(&b, 3, WG_BACKUP_FAILED, "nobody went on with the backup");
    broker_free(&b);
}

/* It does not know yet that it leads no more. */
static void what_the_former_leader_begins_late_is_found(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    lead(&b);
    wg_backups_recover(b.backups, 3);
    settle(&b);
    look_again(&b);
    look_again(&b);
    make_in_progress(&b, 2, 3);
    look_again(&b);
    expect(&b, 3, WG_BACKUP_FAILED, "nobody went on with the backup");
    broker_free(&b);
}

static void newer_backup_is_failed_only_until_a_search_is_clean(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    make_in_progress(&b, 2, 4); /* from before a restore */
    lead(&b);
    wg_backups_recover(b.backups, 3);
    settle(&b);
    mem_store_arm(b.world.store, MEM_STORE_DENIED, 0, 1);
    look_again(&b);
    assert_int_equal(backup(&b, 4).backup, WG_BACKUP_IN_PROGRESS);
    look_again(&b);
    assert_int_equal(backup(&b, 4).backup, WG_BACKUP_FAILED);
    look_again(&b);
    make_in_progress(&b, 2, 5); /* by a successor */
    look_again(&b);
    assert_int_equal(backup(&b, 5).backup, WG_BACKUP_IN_PROGRESS);
    broker_free(&b);
}

/* Both leaders start backup 3, and this one is still uploading at the next search. */
static void former_leaders_copy_of_a_running_backup_is_failed(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    struct wg_backup_key former = {2, 1, 3};
    for (char name[] = "partitions/1/raft-2.log"; name[18] <= '9'; name[18]++) {
        make_file(&b.world, name, 3000);
    }
    lead(&b);
    begin_taking(&b, 3);
    assert_true(respond_once(&b));
    make_in_progress(&b, 2, 3);
    look_again(&b);
    assert_int_equal(backup(&b, 3).backup, WG_BACKUP_COMPLETED);
    assert_int_equal(find(&b.world, former).backup, WG_BACKUP_IN_PROGRESS);
    look_again(&b);
    assert_int_equal(find(&b.world, former).backup, WG_BACKUP_FAILED);
    assert_int_equal(backup(&b, 3).backup, WG_BACKUP_COMPLETED);
    broker_free(&b);
}

static void backup_that_could_not_be_failed_is_failed_later(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    lead(&b);
    mem_store_arm(b.world.store, MEM_STORE_DENIED, 3, 20); /* from the first file on */
    take(&b, 3);
    mem_store_arm(b.world.store, MEM_STORE_DENIED, 0, 0);
    assert_int_equal(backup(&b, 3).backup, WG_BACKUP_IN_PROGRESS);
    look_again(&b);
    assert_int_equal(backup(&b, 3).backup, WG_BACKUP_FAILED);
    broker_free(&b);
}

/* The old leader does not know yet, and completes it between the look and the change. */
static void backup_that_is_completed_after_all_stays_so(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    make_files(&b.world);
    assert_int_equal(save(&b.world, 2, 1, 3), WG_OK);
    const char *name = "manifests/1/3/2/manifest.json";
    const struct wg_buf *whole = mem_store_get(b.world.store, name);
    char text[2048];
    char before[2048];
    snprintf(text, sizeof text, "%.*s", (int)whole->len, (const char *)whole->bytes);
    const char *state = strstr(text, "COMPLETED");
    assert_non_null(state);
    snprintf(before, sizeof before, "%.*sIN_PROGRESS%s", (int)(state - text), text,
             state + strlen("COMPLETED"));
    mem_store_put(b.world.store, name, before);
    lead(&b);
    wg_backups_recover(b.backups, 3);
    for (uint32_t i = 0; i < 2; i++) { /* list, get */
        struct wg_effect effect = *test_env_effects(b.world.env, &(uint32_t){0});
        test_env_clear_effects(b.world.env);
        carry_out(&b, &effect);
    }
    mem_store_put(b.world.store, name, text);
    settle(&b);
    assert_int_equal(backup(&b, 3).backup, WG_BACKUP_COMPLETED);
    broker_free(&b);
}

/* One appears between the look and the save. */
static void save_that_is_refused_leaves_the_other(void **unused) {
    (void)unused;
    for (uint32_t quirk = 0; quirk < 2; quirk++) {
        struct broker b = broker_new(quirk == 0 ? 0 : wg_quirk_bit(WG_QUIRK_BACKUP_FAILS_OTHER));
        lead(&b);
        begin_taking(&b, 3);
        struct wg_effect look = *test_env_effects(b.world.env, &(uint32_t){0});
        test_env_clear_effects(b.world.env);
        carry_out(&b, &look);
        make_files(&b.world);
        assert_int_equal(save(&b.world, 0, 1, 3), WG_OK);
        settle(&b);
        assert_int_equal(backup(&b, 3).backup,
                         quirk == 0 ? WG_BACKUP_COMPLETED : WG_BACKUP_FAILED);
        broker_free(&b);
    }
}

/* --- requests --------------------------------------------------------------------------------- */

static uint32_t ask(struct broker *b, enum wg_admin_kind kind, int64_t id) {
    struct wg_admin_request request = {
        .request_id = REQUEST, .kind = (uint8_t)kind, .backup = id};
    wg_backups_ask(b->backups, &request);
    settle(b);
    assert_true(b->replied);
    assert_int_equal(b->reply.u.admin_reply.request_id, REQUEST);
    return b->reply.u.admin_reply.status;
}

static const struct wg_backup_info *info(const struct broker *b, uint32_t i) {
    assert_true(i < b->reply.u.admin_reply.backup_count);
    return &((const struct wg_backup_info *)(void *)b->reply.u.admin_reply.backups->bytes)[i];
}

static void status_is_that_of_the_best_copy(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    make_files(&b.world);
    assert_int_equal(mark(&b.world, 0, 1, 3, "no"), WG_OK);
    assert_int_equal(save(&b.world, 1, 1, 3), WG_OK);
    make_in_progress(&b, 2, 3);
    lead(&b);
    assert_int_equal(ask(&b, WG_ADMIN_BACKUP_STATUS, 3), WG_OK);
    assert_int_equal(b.reply.u.admin_reply.backup_count, 1);
    assert_int_equal(info(&b, 0)->status, WG_BACKUP_COMPLETED);
    assert_int_equal(info(&b, 0)->node, 1);
    assert_int_equal(info(&b, 0)->position, 9);
    assert_int_equal(info(&b, 0)->snapshot.len, 7);
    assert_memory_equal(info(&b, 0)->version.ptr, "8.6.0", 5);
    assert_int_equal(ask(&b, WG_ADMIN_BACKUP_STATUS, 4), WG_OK);
    assert_int_equal(b.reply.u.admin_reply.backup_count, 0);
    broker_free(&b);
}

static void status_of_a_failed_backup_has_its_reason(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    assert_int_equal(mark(&b.world, 0, 1, 3, "because"), WG_OK);
    lead(&b);
    assert_int_equal(ask(&b, WG_ADMIN_BACKUP_STATUS, 3), WG_OK);
    assert_int_equal(b.reply.u.admin_reply.backup_count, 1);
    assert_int_equal(info(&b, 0)->status, WG_BACKUP_FAILED);
    assert_int_equal(info(&b, 0)->reason.len, 7);
    assert_memory_equal(info(&b, 0)->reason.ptr, "because", 7);
    broker_free(&b);
}

static void status_passes_errors_on(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    lead(&b);
    mem_store_arm(b.world.store, MEM_STORE_DENIED, 0, 1);
    assert_int_equal(ask(&b, WG_ADMIN_BACKUP_STATUS, 3), WG_IO);
    mem_store_arm(b.world.store, MEM_STORE_DENIED, 0, 1);
    assert_int_equal(ask(&b, WG_ADMIN_LIST_BACKUPS, 0), WG_IO);
    broker_free(&b);
}

static void all_backups_are_listed(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    make_files(&b.world);
    assert_int_equal(mark(&b.world, 0, 1, 12, "because"), WG_OK);
    assert_int_equal(save(&b.world, 1, 1, 3), WG_OK);
    make_in_progress(&b, 2, 3);                       /* another copy of it */
    assert_int_equal(save(&b.world, 1, 2, 4), WG_OK); /* another partition's */
    lead(&b);
    assert_int_equal(ask(&b, WG_ADMIN_LIST_BACKUPS, 0), WG_OK);
    assert_int_equal(b.reply.u.admin_reply.backup_count, 2);
    assert_int_equal(info(&b, 0)->id, 3);
    assert_int_equal(info(&b, 0)->status, WG_BACKUP_COMPLETED);
    assert_int_equal(info(&b, 1)->id, 12);
    assert_int_equal(info(&b, 1)->status, WG_BACKUP_FAILED);
    assert_memory_equal(info(&b, 1)->reason.ptr, "because", 7);
    broker_free(&b);
}

/* More than the store names on a page. */
static void many_backups_are_listed(void **unused) {
    (void)unused;
    enum { MANY = 1500 };
    struct broker b = broker_new(0);
    for (int64_t id = 1; id <= MANY; id++) {
        make_in_progress(&b, 0, id);
    }
    lead(&b);
    assert_int_equal(ask(&b, WG_ADMIN_LIST_BACKUPS, 0), WG_OK);
    assert_int_equal(b.reply.u.admin_reply.backup_count, MANY);
    for (uint32_t i = 0; i < MANY; i++) {
        assert_int_equal(info(&b, i)->id, i + 1);
    }
    broker_free(&b);
}

static void all_copies_are_deleted(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    make_files(&b.world);
    assert_int_equal(save(&b.world, 0, 1, 3), WG_OK);
    make_in_progress(&b, 2, 3);
    assert_int_equal(save(&b.world, 1, 1, 4), WG_OK);
    uint32_t others = mem_store_objects(b.world.store) / 2; /* 5 of each that is whole */
    lead(&b);
    assert_int_equal(ask(&b, WG_ADMIN_DELETE_BACKUP, 3), WG_OK);
    assert_int_equal(mem_store_objects(b.world.store), others);
    assert_int_equal(backup(&b, 4).count, 1);
    assert_int_equal(ask(&b, WG_ADMIN_DELETE_BACKUP, 3), WG_OK);
    mem_store_arm(b.world.store, MEM_STORE_DENIED, 0, 100);
    assert_int_equal(ask(&b, WG_ADMIN_DELETE_BACKUP, 4), WG_IO);
    broker_free(&b);
}

/* Its first files are stored while the store is searched for what to delete. */
static void deleting_spares_a_backup_that_begins(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    lead(&b);
    struct wg_admin_request request = {
        .request_id = REQUEST, .kind = WG_ADMIN_DELETE_BACKUP, .backup = 3};
    struct wg_effect next[3] = {[2] = {.kind = WG_EFFECT_STOPPED}};
    wg_backups_ask(b.backups, &request);
    for (uint32_t i = 0; i < 3; i++) {
        uint32_t count;
        const struct wg_effect *effects = test_env_effects(b.world.env, &count);
        next[i] = count == 0 ? next[2] : *effects;
        test_env_clear_effects(b.world.env);
        if (i < 2 && count > 0) {
            carry_out(&b, &next[i]);
        }
    }
    begin_taking(&b, 3);
    settle(&b);
    carry_out(&b, &next[2]); /* what it may still want of the store */
    settle(&b);
    assert_int_equal(b.reply.u.admin_reply.status, WG_OK);
    expect(&b, 3, WG_BACKUP_COMPLETED, "");
    assert_true(stores(&b, "contents/1/3/0/segments/raft-1.log"));
    broker_free(&b);
}

static struct wg_effect next_store_call(struct broker *b) {
    uint32_t count;
    const struct wg_effect *effects = test_env_effects(b->world.env, &count);
    assert_true(count > 0 && effects->kind == WG_EFFECT_STORE_CALL); /* a timer may follow */
    struct wg_effect effect = *effects;
    test_env_clear_effects(b->world.env);
    return effect;
}

/* The response to the call that created its manifest is lost, and times out after the deletion. */
static void a_deleted_backup_does_not_complete(void **unused) {
    (void)unused;
    struct broker b = broker_new(0);
    lead(&b);
    begin_taking(&b, 3);
    struct wg_effect effect = next_store_call(&b);
    for (; effect.u.store->kind != WG_STORE_PUT; effect = next_store_call(&b)) {
        carry_out(&b, &effect);
    }
    struct wg_store_answer answer;
    mem_store_call(b.world.store, effect.u.store, &answer);
    answer = (struct wg_store_answer){.call_id = answer.call_id, .result = WG_STORE_UNKNOWN};
    wg_free(b.world.env, effect.u.store, sizeof *effect.u.store);
    assert_int_equal(ask(&b, WG_ADMIN_DELETE_BACKUP, 3), WG_OK);
    step(&b, &(struct wg_event){.kind = WG_EVENT_STORE_ANSWER, .u.answer = &answer});
    settle(&b);
    expect(&b, 3, WG_BACKUP_FAILED, "the backup was deleted");
    broker_free(&b);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(backup_has_snapshot_and_segments),
        cmocka_unit_test(partition_without_snapshot_has_its_whole_log),
        cmocka_unit_test(snapshot_lies_before_the_checkpoint),
        cmocka_unit_test(newest_snapshot_that_fits_is_taken),
        cmocka_unit_test(next_snapshot_is_taken_where_one_cannot_be_reserved),
        cmocka_unit_test(snapshot_is_kept_from_the_checkpoint_on),
        cmocka_unit_test(several_backups_go_on_at_once),
        cmocka_unit_test(snapshot_that_cannot_be_reserved_fails_it),
        cmocka_unit_test(files_that_cannot_be_read_fail_it),
        cmocka_unit_test(segment_that_vanishes_fails_it),
        cmocka_unit_test(store_that_refuses_fails_it),
        cmocka_unit_test(backup_in_a_store_that_cannot_list_is_failed),
        cmocka_unit_test(end_of_leadership_releases_all),
        cmocka_unit_test(completed_backup_is_not_taken_again),
        cmocka_unit_test(failed_backup_is_not_taken_again),
        cmocka_unit_test(unfinished_backup_of_predecessor_is_failed),
        cmocka_unit_test(new_leader_fails_what_is_left),
        cmocka_unit_test(backup_that_is_completed_after_all_stays_so),
        cmocka_unit_test(what_is_left_is_looked_for_again),
        cmocka_unit_test(what_the_former_leader_begins_late_is_found),
        cmocka_unit_test(newer_backup_is_failed_only_until_a_search_is_clean),
        cmocka_unit_test(former_leaders_copy_of_a_running_backup_is_failed),
        cmocka_unit_test(backup_that_could_not_be_failed_is_failed_later),
        cmocka_unit_test(save_that_is_refused_leaves_the_other),
        cmocka_unit_test(status_is_that_of_the_best_copy),
        cmocka_unit_test(status_of_a_failed_backup_has_its_reason),
        cmocka_unit_test(status_passes_errors_on),
        cmocka_unit_test(all_backups_are_listed),
        cmocka_unit_test(many_backups_are_listed),
        cmocka_unit_test(all_copies_are_deleted),
        cmocka_unit_test(a_deleted_backup_does_not_complete),
        cmocka_unit_test(deleting_spares_a_backup_that_begins),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
