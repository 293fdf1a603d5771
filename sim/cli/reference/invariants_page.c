/* Writes docs/reference/invariants.md from what the judges say of themselves. */
#include "sim/cli/reference/schema.h"
#include "sim/judges/invariants.h"

static const char opening[] =
    "# Invariants\n\n"
    "Made by `waggle schema --format invariants` from the judges themselves "
    "(`sim/judges/rules/`); a test keeps this page up to date. `waggle explain ID` shows the "
    "same text.\n\n"
    "Every run is judged by all of these, and no key switches one off; `expect: violation` "
    "names one that must be found. Judges decide on what the simulated world saw. They share no "
    "code with the engine, and use its claims only as a cross-check. Each file says why a "
    "correct engine passes.\n";

static const char full_disks[] =
    "\n"
    "## Full disks\n\n"
    "A full disk is blamed on the configuration only if the judges' own account "
    "(`sim/judges/models/disk_room.c`) agrees. It is the engine's fault if, on a broker whose "
    "disk is full,\n\n"
    "- files that should be gone take up a segment's room or more: segments that were cut, or "
    "snapshots older than the last two. After a failed disk call, such files may stay until the "
    "broker starts again;\n"
    "- a leader has handed nothing to any exporter for 30 s although records are waiting;\n"
    "- a replica keeps segments at the start of its log that it does not need, and its disk has "
    "not refused it the room for a snapshot. It does not need what every exporter has "
    "acknowledged, and what it knows to be processed, for a snapshot period, a distribution "
    "interval and 15 s, while its services were running.\n\n"
    "A leader whose entries wait for replicas without room cannot take a snapshot; then the "
    "logs of those replicas count. An excuse covers only its own partition. Only three engine "
    "claims are trusted here (COMMIT, TRANSITION and PROCESSED), and other judges check "
    "those.\n\n"
    "The judge retention is silent while a disk is full, because nothing is committed. An "
    "engine that takes no snapshot on a full disk, cuts no log, or does not remove what it cut, "
    "is caught by liveness and the account above.\n";

void cli_invariants_page(FILE *out) {
    fputs(opening, out);
    uint32_t i = 0;
    for (; sim_invariant(i).scope != NULL; i++) {
        struct sim_invariant one = sim_invariant(i);
        fprintf(out, "\n## %s\n\n%s\n\n- Scope: %s\n- Blame: %s.\n", one.id, one.demand, one.scope,
                one.blame);
    }
    fputs("\n## Found by the run itself\n\n| id | what must hold | blame |\n|---|---|---|\n", out);
    for (; i < sim_invariant_count(); i++) {
        struct sim_invariant one = sim_invariant(i);
        fprintf(out, "| %s | %s | %s |\n", one.id, one.demand, one.blame);
    }
    fputs(full_disks, out);
}
