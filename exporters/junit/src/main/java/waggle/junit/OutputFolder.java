package waggle.junit;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The folder of one card. No other card can use it until this JVM ends. */
record OutputFolder(Path path, String suffix) {
  /** Keeps each lock. Opening and closing its file again would release it. */
  private static final Map<Path, FileChannel> CLAIMED = new HashMap<>();

  /** The wanted folder if it is free, and else the first free one that ends in -2, -3 and so on. */
  static synchronized OutputFolder claim(Path wanted) {
    for (int number = 1; ; number++) {
      String suffix = number == 1 ? "" : "-" + number;
      Path path = Path.of(wanted.toAbsolutePath() + suffix);
      if (!CLAIMED.containsKey(path) && lock(path)) {
        return new OutputFolder(path, suffix);
      }
    }
  }

  URI htmlCard() {
    return path.resolve("card.html").toUri();
  }

  private static boolean lock(Path folder) {
    try {
      var file = FileChannel.open(Files.createDirectories(folder).resolve(".lock"), CREATE, WRITE);
      if (file.tryLock() == null) {
        file.close();
        return false;
      }
      CLAIMED.put(folder, file);
      return true;
    } catch (IOException failure) {
      throw new UncheckedIOException("Cannot write to " + folder, failure);
    }
  }
}
