package example;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.NavigableMap;

/**
 * Stores each batch of one partition as a file with one record per line. After a failover, files
 * can overlap, so readers must deduplicate. Replace this class with one for your own sink.
 */
final class Store {
  private final Path folder;
  private final int partition;

  /** Must not use the sink yet: a broker also creates an instance just to check the args. */
  Store(final String location, final int partition) {
    this.folder = Path.of(location);
    this.partition = partition;
  }

  /** Returns only when the records, given as JSON by position, are durable. */
  void write(final NavigableMap<Long, String> records) throws IOException {
    final String name = partition + "-" + records.firstKey() + "-" + records.lastKey() + ".ndjson";
    final Path unfinished = Files.createTempFile(folder, partition + "-", ".tmp");
    try {
      Files.write(unfinished, records.values());
      sync(unfinished);
      Files.move(unfinished, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(unfinished);
    }
    sync(folder);
  }

  /** Deletes the records of all partitions. */
  void deleteAll() throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.{ndjson,tmp}")) {
      for (final Path file : files) {
        Files.deleteIfExists(file);
      }
    }
    sync(folder);
  }

  void close() {
    // No file stays open between batches.
  }

  private static void sync(final Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
