package waggle.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * Finds the live virtual threads, which thread groups and the kernel do not list. The JDK tracks
 * them for its thread dumps, but has no public method that returns them.
 */
final class VirtualThreads {
  private static final String REGISTRY = "jdk.internal.vm.ThreadContainers";
  private static final String CONTAINER = "jdk.internal.vm.ThreadContainer";
  private static final int MOST_MIRRORED = 2000;
  private static final long MIRROR_STACK_BYTES = 256 << 10;
  private static final Set<Thread> MIRRORED = ConcurrentHashMap.newKeySet();

  private static volatile boolean areHidden;

  private VirtualThreads() {}

  static List<Thread> all() {
    List<Thread> threads = new ArrayList<>();
    try {
      if (!areHidden) {
        collect(Class.forName(REGISTRY).getMethod("root").invoke(null), threads);
      }
    } catch (ReflectiveOperationException failure) {
      areHidden = true;
      System.err.println("waggle: this JDK's virtual threads cannot be checked: " + failure);
    }
    return threads;
  }

  private static void collect(Object container, List<Thread> threads)
      throws ReflectiveOperationException {
    for (Object each : members(container, "threads")) {
      if (each instanceof Thread thread && thread.isVirtual() && thread.isAlive()) {
        threads.add(thread);
      }
    }
    for (Object child : members(container, "children")) {
      collect(child, threads);
    }
  }

  private static List<?> members(Object container, String kind)
      throws ReflectiveOperationException {
    return ((Stream<?>) Class.forName(CONTAINER).getMethod(kind).invoke(container)).toList();
  }

  /**
   * Gives each virtual thread a platform thread that ends with it. Waggle's check for leaks counts
   * the kernel's threads (sim/exporter_host/isolation/resources.h), and so counts these too.
   */
  static void mirror() {
    for (Thread thread : all()) {
      if (MIRRORED.size() < MOST_MIRRORED && MIRRORED.add(thread)) {
        var started = new Semaphore(0); // the kernel knows the name only then
        // In the caller's own group, it would count as a thread of the exporter.
        Thread.ofPlatform().daemon().name("virtual thread").stackSize(MIRROR_STACK_BYTES)
            .group(Thread.currentThread().getThreadGroup().getParent())
            .start(() -> follow(thread, started));
        started.acquireUninterruptibly();
      }
    }
  }

  private static void follow(Thread thread, Semaphore started) {
    Thread.currentThread().setContextClassLoader(null); // the exporter's must remain collectable
    started.release();
    try {
      thread.join();
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
    MIRRORED.remove(thread);
  }
}
