import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** The same as probe.c, with the JDK's HTTP client and file channels. */
final class Probe {
  private Probe() {}

  /** The kind of the root cause, and its message without numbers. */
  private static String describe(Throwable error) {
    Throwable root = error;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String message = String.valueOf(root.getMessage()).replaceAll("[0-9]+", "N");
    return "%s (%s %s)"
        .formatted(error.getClass().getSimpleName(), root.getClass().getSimpleName(), message);
  }

  private static String post(String[] words) {
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + words[0]))
            .timeout(Duration.ofMillis(Long.parseLong(words[1])))
            .POST(HttpRequest.BodyPublishers.ofString("{}"))
            .build();
    String part = "head";
    try {
      InputStream body = client.send(request, HttpResponse.BodyHandlers.ofInputStream()).body();
      part = "body";
      FutureTask<byte[]> reading = new FutureTask<>(body::readAllBytes);
      Thread.ofPlatform().daemon().start(reading);
      reading.get(Long.parseLong(words[2]), TimeUnit.MILLISECONDS);
      return "complete";
    } catch (Exception error) {
      return part + ": " + describe(error);
    } finally {
      client.shutdownNow();
    }
  }

  private static String change(String verb, Path path) {
    ByteBuffer bytes = ByteBuffer.allocate(8192);
    try {
      if (verb.equals("remove")) {
        Files.delete(path);
        return "remove: complete";
      }
      try (FileChannel file = FileChannel.open(path, StandardOpenOption.APPEND)) {
        return file.write(bytes) == bytes.capacity() ? "write: complete" : "write: short";
      }
    } catch (IOException error) {
      return verb + ": " + describe(error);
    }
  }

  static void main() {
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      String[] words = line.split(" ", 2);
      boolean posts = words[0].equals("post");
      IO.println(posts ? post(words[1].split(" ")) : change(words[0], Path.of(words[1])));
    }
  }
}
