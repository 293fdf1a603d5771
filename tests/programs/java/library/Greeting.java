package library;

/** Stands for a library with the scope `provided`, which is not in the exporter's JAR. */
public final class Greeting {
  private Greeting() {}

  /** Shows that the library was found. */
  public static String text() {
    return "hello from the library";
  }
}
