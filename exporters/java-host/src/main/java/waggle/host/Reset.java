package waggle.host;

import java.util.Arrays;
import java.util.Collection;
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

  private static volatile boolean isUnderWay;
  private static int count;
  private static List<Thread> survivors = List.of();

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

  /** A library may keep a thread for all its users, but none for each life. */
  private static boolean awaitThreads() {
    for (int i = 0; i < THREAD_POLLS; i++) {
      List<Thread> threads = otherThreads();
      Set<String> known =
          survivors.stream().filter(Thread::isAlive).map(Reset::kindOf).collect(Collectors.toSet());
      List<Thread> unwanted = threads.stream().filter(thread -> !survivors.contains(thread)
          && (known.contains(kindOf(thread)) || runsOwnCode(thread))).toList();
      if (unwanted.isEmpty()) {
        survivors = threads;
        return true;
      }
      unwanted.forEach(Thread::interrupt);
      try {
        unwanted.getFirst().join(2);
      } catch (InterruptedException interruption) {
        return false;
      }
    }
    return false;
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
