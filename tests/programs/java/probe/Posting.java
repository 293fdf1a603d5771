package probe;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Posts its records every few seconds, with the HTTP client of the JDK. */
public final class Posting implements Exporter {
  private final StringBuilder pending = new StringBuilder();
  private Context context;
  private Controller controller;
  private long last;

  @Override
  public void configure(Context given) {
    context = given;
  }

  @Override
  public void open(Controller given) {
    controller = given;
    flush();
  }

  @Override
  public void export(Record<?> record) {
    pending.append(record.toJson()).append('\n');
    last = record.getPosition();
  }

  private void flush() {
    controller.scheduleCancellableTask(Duration.ofSeconds(4), this::flush);
    if (pending.isEmpty()) {
      return;
    }
    var url = URI.create((String) context.getConfiguration().getArguments().get("url"));
    var body = HttpRequest.BodyPublishers.ofString(pending.toString());
    var request = HttpRequest.newBuilder(url).POST(body).build();
    try (var client = HttpClient.newHttpClient()) {
      if (client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() < 300) {
        pending.setLength(0);
        controller.updateLastExportedRecordPosition(last);
      }
    } catch (IOException | InterruptedException failure) {
      context.getLogger().warn("not posted up to {}", last, failure);
    }
  }
}
