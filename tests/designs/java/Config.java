package example;

/** The args of every design. */
public class Config {
  public String url;
  public String topic;

  /** A defect: with 10, every tenth record that should be stored is silently dropped. */
  public int dropEvery;

  boolean drops(long ordinal) {
    return dropEvery > 0 && ordinal % dropEvery == 0;
  }
}
