package example;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.ExporterException;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Posts batches of records as NDJSON, with the HTTP client of the JDK. */
public class HttpExporter implements Exporter {
  private static final int BATCH = 100;
  private static final int BATCH_CHARACTERS = 1 << 19;
  private static final int TIMEOUT_SECONDS = 10;
  private static final int TOO_LARGE = 413;

  private final List<String> batch = new ArrayList<>();
  private Context context;
  private Config config;
  private Controller controller;
  private HttpClient client;
  private long characters;
  private long last;

  @Override
  public void configure(Context context) {
    this.context = context;
    config = context.getConfiguration().instantiate(Config.class);
  }

  @Override
  public void open(Controller controller) {
    this.controller = controller;
    client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    tick();
  }

  @Override
  public void export(Record<?> record) {
    if (batch.size() >= BATCH || characters >= BATCH_CHARACTERS) {
      flush();
    }
    batch.add(record.toJson());
    characters += batch.getLast().length();
    last = record.getPosition();
  }

  @Override
  public void close() {
    batch.clear();
    if (client != null) {
      client.shutdownNow();
    }
  }

  private void tick() {
    try {
      flush();
    } catch (ExporterException | CompletionException failure) {
      context.getLogger().warn("Flush failed", failure);
    }
    controller.scheduleCancellableTask(Duration.ofSeconds(1), this::tick);
  }

  private void flush() {
    if (!batch.isEmpty()) {
      post(batch);
      controller.updateLastExportedRecordPosition(last);
    }
    batch.clear();
    characters = 0;
  }

  private void post(List<String> lines) {
    var request = HttpRequest.newBuilder(URI.create(config.url))
        .timeout(Duration.ofSeconds(TIMEOUT_SECONDS))
        .POST(HttpRequest.BodyPublishers.ofString(String.join("\n", lines) + "\n")).build();
    var response = client.sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .orTimeout(2 * TIMEOUT_SECONDS, TimeUnit.SECONDS).join(); // also for the body
    if (response.statusCode() == TOO_LARGE && lines.size() > 1) {
      post(lines.subList(0, lines.size() / 2));
      post(lines.subList(lines.size() / 2, lines.size()));
    } else if (response.statusCode() / 100 != 2 || response.body().startsWith("<")) {
      throw new ExporterException("The batch was not accepted: " + response);
    }
  }
}
