package waggle.host;

import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The virtual clock of this JVM, and the threads that wait for it. Alarms belong to no instance,
 * because a static executor does not: each open instance keeps a timer for the next one.
 */
final class Alarms {
  static final long NEVER = Long.MAX_VALUE;

  /** Its wake sets a thread going, and returns how to tell that this has come to rest again. */
  record Alarm(long due, long order, Supplier<BooleanSupplier> wake) {}

  private static final long LONGEST = NEVER / 4;
  private static final long TICK = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long LOOK = TimeUnit.MICROSECONDS.toNanos(50);
  private static final long BLOCKED_AFTER = TimeUnit.SECONDS.toNanos(2);
  private static final long LONGEST_PAUSE = BLOCKED_AFTER / 4;
  // Polling slows down to this part of the time waited, so that clock jumps can be long.
  private static final long COARSENESS = 16;
  // Stepping through a call takes long, but must not move the clock.
  private static final boolean IS_DEBUGGED = Boolean.getBoolean("waggle.debug");
  private static final Thread CALLER = Thread.currentThread();
  private static final Set<Thread> SLEEPERS = ConcurrentHashMap.newKeySet();
  private static final TreeSet<Alarm> QUEUE =
      new TreeSet<>(Comparator.comparingLong(Alarm::due).thenComparingLong(Alarm::order));

  private static long wall; // nanoseconds; faults make it jump
  private static long nanos; // never goes back
  private static long ahead; // nanos over wall
  private static long slept; // by the caller, in this call
  private static long alarms;
  private static volatile long callBegan = NEVER; // real time

  static {
    var builder = Thread.ofPlatform().daemon().group(CALLER.getThreadGroup().getParent());
    builder.start(Alarms::watch);
    builder.name("waggle-stacks").start(Alarms::offerStacks); // the clock hook knows this name
  }

  private Alarms() {}

  static synchronized void beginCall(long wallMillis) {
    wall = TimeUnit.MILLISECONDS.toNanos(wallMillis);
    nanos = Math.max(nanos, wall + ahead);
    slept = 0;
    callBegan = System.nanoTime();
  }

  /** Returns the virtual time that the call has slept, and that Waggle does not know of yet. */
  static synchronized long endCall() {
    callBegan = NEVER;
    return slept;
  }

  static synchronized void reset() {
    QUEUE.clear();
    nanos = 0;
    ahead = 0;
  }

  static synchronized long wallMillis() {
    return TimeUnit.NANOSECONDS.toMillis(wall);
  }

  static synchronized long nanos() {
    return nanos;
  }

  static synchronized long next() {
    return QUEUE.isEmpty() ? NEVER : QUEUE.first().due();
  }

  static synchronized Alarm set(long delay, Supplier<BooleanSupplier> wake) {
    var alarm = new Alarm(nanos + Math.clamp(delay, 0, LONGEST), alarms++, wake);
    QUEUE.add(alarm);
    return alarm;
  }

  static synchronized void cancel(Alarm alarm) {
    QUEUE.remove(alarm);
  }

  private static boolean hasOtherThreads() {
    return CALLER.getThreadGroup().activeCount() > 1 || !VirtualThreads.all().isEmpty();
  }

  static boolean isAsleep(Thread thread) {
    return thread != null && SLEEPERS.contains(thread);
  }

  /** The timer for that moment has come, whatever the wall clock says. */
  static void reach(long due) {
    synchronized (Alarms.class) {
      if (due != NEVER && due > nanos) {
        nanos = due;
        ahead = due - wall;
      }
    }
    ring();
  }

  static void sleep(long duration) throws InterruptedException {
    if (Reset.isUnderWay()) {
      throw new InterruptedException();
    }
    Thread thread = Thread.currentThread();
    if (thread == CALLER || thread instanceof Rounds.Worker) {
      sleepInCall(Math.clamp(duration, 0, LONGEST));
      return;
    }
    var woken = new CountDownLatch(1);
    var resumed = new CountDownLatch(1);
    Alarm alarm;
    synchronized (Alarms.class) {
      alarm = set(duration, () -> {
        woken.countDown();
        return () -> resumed.getCount() == 0 && thread.getState() != Thread.State.RUNNABLE;
      });
      SLEEPERS.add(thread);
    }
    try {
      woken.await();
    } finally {
      cancel(alarm);
      SLEEPERS.remove(thread);
      resumed.countDown();
    }
  }

  private static void sleepInCall(long duration) throws InterruptedException {
    if (hasOtherThreads()) { // it may be polling for one of them
      TimeUnit.NANOSECONDS.sleep(Math.min(duration, TICK));
    }
    // An exporter that sleeps between retries needs its outage to go on, and to end.
    boolean isSpent = Conversation.spend(duration);
    synchronized (Alarms.class) {
      slept += isSpent ? 0 : duration;
      pass(duration);
    }
    ring();
  }

  private static synchronized void pass(long duration) {
    wall += duration;
    nanos += duration;
  }

  private static synchronized Alarm takeDue(long setBefore) {
    return next() <= nanos && QUEUE.first().order() < setBefore ? QUEUE.pollFirst() : null;
  }

  /** One after the other, so that what they do falls into this call, in the same order. */
  private static void ring() {
    long known;
    synchronized (Alarms.class) {
      known = alarms; // or a task that comes again without delay would never let us go
    }
    for (Alarm alarm = takeDue(known); alarm != null; alarm = takeDue(known)) {
      BooleanSupplier rests = alarm.wake().get();
      long began = System.nanoTime();
      while (!rests.getAsBoolean() && System.nanoTime() - began < BLOCKED_AFTER) {
        LockSupport.parkNanos(Math.max(LOOK, (System.nanoTime() - began) / COARSENESS));
      }
    }
  }

  /**
   * A call may wait for a deadline, or for a thread that waits for an alarm. So in one that lasts,
   * this clock runs on as a real one. The simulator's does not.
   */
  private static void watch() {
    long checked = System.nanoTime();
    while (true) {
      long began = callBegan;
      long now = System.nanoTime();
      long blockedFor = (began == NEVER ? 0 : now - began) - BLOCKED_AFTER;
      long pause = blockedFor < 0 ? -blockedFor : LONGEST_PAUSE; // each wake-up costs a clock jump
      if (blockedFor > 0 && !(IS_DEBUGGED && CALLER.getState() == Thread.State.RUNNABLE)) {
        synchronized (Alarms.class) {
          long passed = IS_DEBUGGED ? TICK : Math.min(now - checked, blockedFor);
          pass(passed);
          ahead += passed;
        }
        ring();
        long wanted = IS_DEBUGGED ? TICK : Math.min(blockedFor / COARSENESS, next() - nanos());
        pause = Math.clamp(wanted, TICK, LONGEST_PAUSE);
      }
      checked = now;
      LockSupport.parkNanos(pause);
    }
  }

  private static void offerStacks() {
    while (true) {
      Waiter.respondIfAsked(callBegan == NEVER ? null : CALLER);
      LockSupport.parkNanos(LONGEST_PAUSE / 2);
    }
  }
}
