package waggle.host;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs the instances of this JVM at the same time, for `contract: concurrency`. Waggle makes one
 * call after another, so open, export and timer calls are only queued. Once per virtual second, a
 * round works through all queues, each on its own thread. To Waggle this looks like an exporter
 * that buffers records and stores them from a timer, so all of its checks apply unchanged.
 *
 * <p>Lockstep provokes races in the exporter's own code, and Rendezvous those inside libraries.
 */
final class Rounds {
  static final boolean ARE_ENABLED = Boolean.getBoolean("waggle.concurrent");

  private static final long ROUND_TIMER = 0xFFFF_FFFEL; // the highest ID that a program may use
  private static final long INTERVAL = TimeUnit.SECONDS.toNanos(1);

  private final Map<Instance, CallQueue> queues = new LinkedHashMap<>();
  private final Rendezvous rendezvous = new Rendezvous();
  private final Lockstep lockstep = new Lockstep();
  private final ArrayNode actions = Json.MAPPER.createArrayNode();

  /** Returns the call's result. */
  String dispatch(Instance instance, String what, JsonNode call, String line) throws Throwable {
    CallQueue queue = queues.get(instance);
    long timer = call.path("timer").asLong();
    if (what.equals("open")) {
      queues.put(instance, new CallQueue(instance, call));
      scheduleRound();
    } else if (what.equals("timer") && timer == ROUND_TIMER) {
      scheduleRound();
      if (queue == queues.values().iterator().next()) {
        runRound();
      }
      queue.throwTimerFailure();
    } else if (what.equals("timer") && timer != Instance.ALARM_TIMER) {
      queue.addTimer(timer);
    } else if (call.has("record") && !queue.isOpen()) {
      return "retry"; // the filter must be asked in this call, but not before open
    } else if (what.equals("export")) {
      queue.addExport(call.path("record"), Host.recordText(line));
    } else {
      if (what.equals("close")) {
        remove(instance);
      }
      return Host.dispatch(instance, what, call, line);
    }
    return "ok";
  }

  /** Its queued records are not acknowledged, so its successor gets them again. */
  void remove(Instance instance) {
    queues.remove(instance);
  }

  void drainTo(ArrayNode answer) {
    answer.addAll(actions);
    actions.removeAll();
  }

  private void scheduleRound() {
    Json.action(actions, "schedule").put("timer", ROUND_TIMER).put("delayNs", INTERVAL);
  }

  private void runRound() throws InterruptedException {
    runTogether(withWork());
    // A broker retries after a pause. Calls that have failed by colliding must not collide again.
    for (CallQueue failed : withWork()) {
      runTogether(List.of(failed));
    }
  }

  private List<CallQueue> withWork() {
    return queues.values().stream().filter(CallQueue::hasWork).toList();
  }

  private void runTogether(List<CallQueue> busy) throws InterruptedException {
    Rendezvous.Party[] parties = rendezvous.begin(busy.size());
    List<Worker> workers = new ArrayList<>();
    for (CallQueue queue : busy) {
      workers.add(new Worker(queue, parties[workers.size()], lockstep));
    }
    workers.forEach(lockstep::add);
    workers.forEach(Thread::start);
    for (Worker worker : workers) {
      worker.join();
      worker.queue.drainOverlaps(actions);
    }
  }

  /** Stands for a thread of the broker. */
  static final class Worker extends Thread {
    private final CallQueue queue;
    private final Rendezvous.Party party;
    private final Lockstep lockstep;
    private boolean hasOverlapped;

    private Worker(CallQueue queue, Rendezvous.Party party, Lockstep lockstep) {
      super("partition-" + queue.partition());
      this.queue = queue;
      this.party = party;
      this.lockstep = lockstep;
    }

    int partition() {
      return queue.partition();
    }

    /** Pauses if the instance is at this place in its code for the first time. */
    void reach(int site) {
      if (queue.reach(site)) {
        pause();
      }
    }

    void pauseAgain() {
      if (lockstep.allowsRepetition()) {
        pause();
      }
    }

    void pause() {
      party.leave(); // nobody must spin for a thread that waits for them
      hasOverlapped |= lockstep.pause();
    }

    void meet(long call) {
      hasOverlapped |= party.meet(call);
    }

    /** Returns 1 if it has met another thread since the last time that it was asked, else 0. */
    int takeOverlap() {
      int count = hasOverlapped ? 1 : 0;
      hasOverlapped = false;
      return count;
    }

    @Override
    public void run() {
      try {
        queue.work(this);
      } finally {
        party.leave();
        lockstep.leave();
      }
    }
  }
}
