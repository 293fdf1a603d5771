package library;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/** Stands for a library of tokens or a cache: it is not rewritten. */
public final class Stamps {
  private Stamps() {}

  public static Instant now() {
    return Instant.now();
  }

  public static long nanos() {
    return System.nanoTime();
  }

  public static Instant ofNewFile(Path file) throws IOException {
    return Files.getLastModifiedTime(Files.writeString(file, "new")).toInstant();
  }
}
