/* Two models that several checkers share: late commits, and corrupted snapshots. */
#include "judge_world.h"

#include "sim/judges/rule.h"

#define NEWER "partitions/1/snapshots/5-1-9-0"
#define OLDER "partitions/1/snapshots/2-1-4-0"

/* Two commands are processed at once, and the results of the first `committed` are committed. */
static bool is_late_after_a_burst(wg_position committed) {
    struct world *w = world_new();
    world_commands(w, 1, 2);
    world_claim(w, 0, WG_CLAIM_PROCESSED, 1, 0, 0, 0);
    world_claim(w, 0, WG_CLAIM_PROCESSED, 2, 0, 0, 0);
    for (wg_position source = 1; source <= committed; source++) {
        struct world_record result = {.record_type = WG_EVENT, .key = -1, .source = source};
        world_entry(w, 1, &result, 1);
    }
    w->now += JUDGE_PACE_LATE + WG_SECOND;
    world_commands(w, 1, 1);
    bool is_late = sim_judges_commits_lag(w->judges, 1);
    world_free(w);
    return is_late;
}

static void commits_are_late_if_the_end_of_a_burst_is(void **state) {
    (void)state;
    assert_true(is_late_after_a_burst(1));
    assert_false(is_late_after_a_burst(2));
}

static void list_files(void *ctx, wg_node_id node, wg_partition_id partition,
                       void (*each)(void *, const char *, uint64_t), void *each_ctx) {
    (void)ctx, (void)node, (void)partition;
    each(each_ctx, OLDER "/state.bin", 1);
    each(each_ctx, NEWER ".checksum", 1);
    each(each_ctx, NEWER "/state.bin", 1);
    each(each_ctx, NEWER "/zeebe.metadata", 1);
}

static void corrupt(struct world *w, const char *path) {
    struct sim_fact fact = {
        .kind = SIM_FACT_DISK_DAMAGED, .ptr = path, .len = (uint32_t)strlen(path)};
    judge_unclaimed_damaged(w->judges, &fact);
}

static void a_snapshot_stays_corrupted_when_another_one_is(void **state) {
    (void)state;
    for (uint32_t both = 0; both < 2; both++) {
        struct world *w = world_new();
        world_end(w, 0, SIM_END_KILL);
        w->judges->disks.list = list_files;
        if (both != 0) {
            corrupt(w, NEWER ".checksum");
        }
        corrupt(w, OLDER "/state.bin");
        judge_unclaimed_recheck(w->judges, 0, 1);
        assert_int_equal(judge_replica(w->judges, 0, 1)->unclaimed.valid, both == 0);
        world_free(w);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(commits_are_late_if_the_end_of_a_burst_is),
        cmocka_unit_test(a_snapshot_stays_corrupted_when_another_one_is),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
