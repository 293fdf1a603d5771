# One replica's raft; the log, meta and snapshots behind the seams are linked by whoever wires it.
wg_library(wg_raft BUSY_IN_TESTS
           SOURCES raft.c raft_timer.c raft_meta.c raft_role.c raft_election.c raft_vote.c
                   raft_leader.c raft_replication.c raft_configure.c raft_commit.c raft_progress.c raft_message.c
                   raft_follower.c raft_snapshot_send.c raft_snapshot_receive.c
                   membership.c raft_members.c raft_reconfigure.c
           DEPS wg_base wg_codec)
