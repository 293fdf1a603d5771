/* A driven run of the scenario in its argument, for script/bench. Prints the replay command. */
#include "waggle/harness.h"

#include <stdio.h>

int main(int argc, char **argv) {
    struct wg_harness *h = wg_harness_start(argc == 2 ? argv[1] : NULL, 1);
    wg_harness_run_until(h, "{ record: JOB.COMPLETED, nth: 20 }");
    wg_harness_inject(h, "{ fault: broker.kill, target: { leaderOf: 1 }, for: 10s }");
    for (int second = 0; second < 30; second++) {
        wg_harness_run_for(h, "1s");
        wg_harness_leader(h, 1);
    }
    wg_harness_step(h, "{ do: takeSnapshot }");
    wg_harness_figure(h, "committed", NULL);
    puts(wg_harness_replay_command(h));
    return wg_harness_finish(h) ? 0 : 2;
}
