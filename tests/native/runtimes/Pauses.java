package library;

import java.time.Duration;
import java.time.Instant;

/** Stands for a retry library: its package is not the exporter's, so it is not rewritten. */
public final class Pauses {
  private Pauses() {}

  /** Takes three real seconds, like the start of a large client. */
  public static void connect() {
    try {
      Thread.sleep(Duration.ofSeconds(3));
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  /** Also fails unless both clocks show the whole pause. */
  public static void sleep(int seconds) throws InterruptedException {
    Duration pause = Duration.ofSeconds(seconds);
    Instant end = Instant.now().plus(pause);
    long began = System.nanoTime();
    Thread.sleep(pause);
    if (Instant.now().isBefore(end) || System.nanoTime() - began < pause.toNanos()) {
      throw new IllegalStateException("a clock is behind the sleep");
    }
  }
}
