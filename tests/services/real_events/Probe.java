import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** The same as probe.c, with the JDK's HTTP client and file channels. */
final class Probe {
  private static HttpClient kept;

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

  private static String post(String[] words, boolean keeps) {
    HttpClient client =
        kept != null ? kept : HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    kept = null;
    // A body would take a second write. If that meets a reset, it races with the reader for the error.
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + words[0]))
            .timeout(Duration.ofMillis(Long.parseLong(words[1])))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    String part = "head";
    try {
      InputStream body = client.send(request, HttpResponse.BodyHandlers.ofInputStream()).body();
      part = "body";
      FutureTask<byte[]> reading = new FutureTask<>(body::readAllBytes);
      Thread.ofPlatform().daemon().start(reading);
      reading.get(Long.parseLong(words[2]), TimeUnit.MILLISECONDS);
      kept = keeps ? client : null;
      return "complete";
    } catch (Exception error) {
      return part + ": " + describe(error);
    } finally {
      if (kept == null) {
        client.shutdownNow();
      }
    }
  }

  private static String sync(FileChannel file) {
    try {
      file.force(false);
      return ", sync: complete";
    } catch (IOException error) {
      return ", sync: " + describe(error);
    }
  }

  private static String append(String verb, Path path) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap("x".repeat(8192).getBytes(StandardCharsets.US_ASCII));
    OpenOption mode = verb.equals("dsync") ? StandardOpenOption.DSYNC : StandardOpenOption.WRITE;
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.APPEND, mode)) {
      String seen = file.write(bytes) == bytes.capacity() ? "write: complete" : "write: short";
      return verb.equals("sync") ? seen + sync(file) + sync(file) : seen;
    }
  }

  private static String use(String verb, Path path) {
    try {
      return switch (verb) {
        case "remove" -> {
          Files.delete(path);
          yield "remove: complete";
        }
        case "count" -> "count: " + Files.readString(path).chars().filter(c -> c == 'x').count();
        default -> append(verb, path);
      };
    } catch (IOException error) {
      return verb + ": " + describe(error);
    }
  }

  static void main() {
    System.setProperty("jdk.httpclient.keepalive.timeout", "3600");
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      String[] words = line.split(" ", 2);
      IO.println(
          switch (words[0]) {
            case "post", "keep" -> post(words[1].split(" "), words[0].equals("keep"));
            default -> use(words[0], Path.of(words[1]));
          });
    }
    if (kept != null) {
      kept.shutdownNow();
    }
  }
}
