package waggle.host;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Lets two threads begin a call within microseconds of each other. A barrier that blocks would not
 * do: on a busy machine, one thread finishes a short call long before the other has woken up. So a
 * thread spins until it sees another one spinning, which proves that both are on a processor.
 */
final class Rendezvous {
  /** The step of timer calls. Those of exports count from 0. */
  static final long BEFORE_EXPORTS = -1;

  private static final long SIMULTANEOUS = TimeUnit.MICROSECONDS.toNanos(10);
  private static final long CALL_LIMIT = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long TOTAL_LIMIT = TimeUnit.SECONDS.toNanos(1); // of all threads together
  private static final boolean HAS_PROCESSORS = Runtime.getRuntime().availableProcessors() > 1;

  private Party[] parties = {};
  private long waited;

  /** Returns one party for each thread of a round. Those of the last round must have ended. */
  Party[] begin(int threads) {
    for (Party party : parties) {
      waited += party.waited;
    }
    long allowance = HAS_PROCESSORS ? (TOTAL_LIMIT - waited) / Math.max(threads, 1) : 0;
    parties = new Party[threads];
    Arrays.setAll(parties, i -> new Party(allowance));
    return parties;
  }

  /** One thread. */
  final class Party {
    private final long allowance;
    private long waited;
    private volatile long step = BEFORE_EXPORTS;
    private volatile long seenAt = System.nanoTime() - CALL_LIMIT;

    private Party(long allowance) {
      this.allowance = allowance;
    }

    /**
     * Returns whether another thread begins the same step now. Instances that have had equally many
     * records also fill their batches in the same call.
     */
    boolean meet(long next) {
      long began = System.nanoTime();
      long limit = Math.min(CALL_LIMIT, allowance - waited);
      long now = began;
      boolean hasMet = false;
      seenAt = began - CALL_LIMIT;
      step = next;
      for (boolean canMeet = true; canMeet && !hasMet && now - began < limit; ) {
        now = System.nanoTime();
        seenAt = now;
        canMeet = false;
        for (Party other : parties) {
          long otherStep = other == this ? Long.MAX_VALUE : other.step;
          canMeet |= otherStep <= next;
          hasMet |= otherStep == next && now - other.seenAt < SIMULTANEOUS;
        }
      }
      waited += now - began;
      return hasMet;
    }

    /** Nobody waits for this thread until it calls `meet` again. */
    void leave() {
      step = Long.MAX_VALUE;
    }
  }
}
