package example;

import java.io.IOException;
import java.io.StringReader;
import java.util.concurrent.TimeUnit;

/** Does the same in every run, and has the constructs for which javac generates handlers. */
public final class Work {
  private record Pair(int left, int right) {}

  private Work() {}

  /** Also the entry for JaCoCo's own agent. */
  public static void main(String[] arguments) {
    for (String text : new String[] {"1", "x", null}) {
      try (var reader = new StringReader("text")) {
        reader.skip(Integer.parseInt(text.strip()));
      } catch (NumberFormatException | NullPointerException reached) {
        describe(new Pair(1, 2), TimeUnit.DAYS);
      } catch (IOException unreached) {
        throw new IllegalStateException(unreached);
      } finally {
        pause();
      }
    }
  }

  private static synchronized String describe(Object value, TimeUnit unit) {
    if (value instanceof Pair(int left, int right) && left > right) {
      return "descending";
    }
    return switch (unit) {
      case DAYS -> "since " + System.currentTimeMillis();
      default -> "other";
    };
  }

  private static void pause() {
    try {
      Thread.yield();
    } catch (Throwable unreached) {
      unreached.printStackTrace();
    }
  }

  static final class NeverLoaded {
    void run(AutoCloseable connection) throws Exception {
      try {
        pause();
      } catch (Throwable unreached) {
        connection.close();
        unreached.addSuppressed(null);
        throw unreached;
      }
    }
  }
}
