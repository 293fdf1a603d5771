package waggle.host;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Imitates a kill, so that a warm JVM can serve as a new one. By then, Waggle has closed the JVM's
 * connections, and fails its attempts to connect or to change a file. Closing the exporters
 * therefore only ends their threads.
 */
final class Reset {
  static final boolean IS_POSSIBLE = Boolean.getBoolean("waggle.resettable");
  static final String REQUEST = "reset";
  static final String RESPONSE = "reset done";

  /** Ends the call in which the request has arrived. */
  static final class Killed extends Error {
    private static final long serialVersionUID = 1;

    Killed() {
      super(null, null, false, false);
    }
  }

  private static final int MOST = 500; // libraries may hold on to the classes of each life
  private static final int THREAD_POLLS = 100;
  private static final int MOST_THREADS = 64; // each one slows clock jumps down

  private static volatile boolean isUnderWay;
  private static int count;
  private static List<Thread> survivors = List.of();
  private static final Set<String> LEAKED_KINDS = new HashSet<>();

  private Reset() {}

  static void begin() {
    isUnderWay = true;
  }

  static boolean isUnderWay() {
    return isUnderWay;
  }

  /** Returns whether nothing is left of the exporters. */
  static boolean perform(Collection<Instance> instances, Collection<JarLoader> loaders) {
    begin();
    instances.forEach(Instance::abandon);
    instances.clear();
    Thread.interrupted();
    final boolean isClean =
        ++count < MOST && loaders.stream().allMatch(JarLoader::renew) && awaitThreads();
    Alarms.reset();
    Coverage.discard();
    Lifetime.takeMisuse();
    Linkage.take();
    Logs.drainTo(Json.MAPPER.createArrayNode());
    isUnderWay = false;
    return isClean;
  }

  /**
   * A library may keep a thread for all its users. One that it leaves behind in each life is
   * tolerated too, because its sink is gone; the case `leaks` reports it.
   */
  private static boolean awaitThreads() {
    List<Thread> unwanted = unwantedThreads();
    for (int i = 0; i < THREAD_POLLS && !unwanted.isEmpty(); i++) {
      unwanted.forEach(Thread::interrupt);
      try {
        unwanted.getFirst().join(2);
      } catch (InterruptedException interruption) {
        return false;
      }
      unwanted = unwantedThreads();
    }
    unwanted.forEach(thread -> LEAKED_KINDS.add(kindOf(thread)));
    survivors = otherThreads();
    return unwanted.stream().noneMatch(Reset::runsOwnCode)
        && (LEAKED_KINDS.isEmpty() || survivors.size() <= MOST_THREADS);
  }

  private static List<Thread> unwantedThreads() {
    Set<String> known = survivors.stream().filter(Thread::isAlive).map(Reset::kindOf)
        .filter(kind -> !LEAKED_KINDS.contains(kind)).collect(Collectors.toSet());
    return otherThreads().stream().filter(thread -> !survivors.contains(thread)
        && (known.contains(kindOf(thread)) || runsOwnCode(thread))).toList();
  }

  private static List<Thread> otherThreads() {
    Thread[] threads = new Thread[2 * Thread.activeCount() + 16];
    Stream<Thread> platform = Arrays.stream(threads, 0, Thread.enumerate(threads));
    return Stream.concat(platform, VirtualThreads.all().stream())
        .filter(thread -> thread != Thread.currentThread()).toList();
  }

  private static String kindOf(Thread thread) {
    return thread.getName().replaceAll("[0-9a-f-]", ""); // numbers and UUIDs
  }

  private static boolean runsOwnCode(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame -> OwnPackages.have(frame.getClassName()));
  }
}
