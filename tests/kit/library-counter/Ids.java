package library;

/** Stands for a library whose static state only a new JVM resets. */
public final class Ids {
  private static long last;

  private Ids() {}

  public static synchronized long next() {
    return ++last;
  }
}
