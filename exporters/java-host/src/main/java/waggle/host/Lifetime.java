package waggle.host;

import java.util.concurrent.atomic.AtomicReference;

/**
 * How long a record may be read. A broker reuses the record's buffers once export has returned, so
 * an exporter that keeps one without copyOf() would store the values of another.
 */
final class Lifetime {
  static final Lifetime UNLIMITED = new Lifetime(-1);

  private static final AtomicReference<String> MISUSE = new AtomicReference<>();

  private final long position;
  private volatile boolean isOver;

  Lifetime(long position) {
    this.position = position;
  }

  void end() {
    isOver = true;
  }

  void check(String method) {
    if (isOver) {
      String message = "it called " + method + "() on record " + position
          + " after export had returned; keep record.copyOf() instead";
      MISUSE.compareAndSet(null, message);
      throw new IllegalStateException(message);
    }
  }

  /** The first misuse since the last call, even if the exporter caught the exception; or null. */
  static String takeMisuse() {
    return MISUSE.getAndSet(null);
  }
}
