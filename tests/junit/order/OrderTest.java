package example;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordType;
import io.camunda.zeebe.protocol.record.ValueType;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;
import waggle.junit.Card;
import waggle.junit.Waggle;

/** Each exporter is tested with the default order, and with the one that changes its verdict. */
final class OrderTest {
  @TestFactory
  DynamicNode reversed() {
    return card("always", "steady").tests();
  }

  @TestFactory
  DynamicNode reversedWithAnyOrder() {
    return card("always", "steady").anyOrder().tests();
  }

  @TestFactory
  DynamicNode retried() {
    return card("retries", "sink-down").tests();
  }

  @TestFactory
  DynamicNode retriedWithStrictOrder() {
    return card("retries", "sink-down").strictOrder().tests();
  }

  private static Card card(String reverses, String only) {
    return Waggle.card(Path.of("topic.yaml")).arg("url", "${sink.url}").arg("reverses", reverses)
        .options("--only", only, "--shrink", "off", "--no-code-coverage", "-j", "1");
  }

  /** Posts a batch of job records every second. */
  public static final class Reversing implements Exporter, Context.RecordFilter {
    private final TreeMap<Long, String> batch = new TreeMap<>();
    private Map<String, Object> args;
    private Controller controller;
    private boolean isRetry;

    @Override
    public void configure(Context context) {
      args = context.getConfiguration().getArguments();
      context.setFilter(this);
    }

    @Override
    public boolean acceptType(RecordType type) {
      return true;
    }

    @Override
    public boolean acceptValue(ValueType type) {
      return type == ValueType.JOB;
    }

    @Override
    public void open(Controller controller) {
      this.controller = controller;
      flush();
    }

    @Override
    public void export(Record<?> record) {
      batch.put(record.getPosition(), record.toJson());
    }

    private void flush() {
      controller.scheduleCancellableTask(Duration.ofSeconds(1), this::flush);
      if (batch.isEmpty()) {
        return;
      }
      boolean reverses = isRetry || args.get("reverses").equals("always");
      isRetry = !post(String.join("\n", (reverses ? batch.descendingMap() : batch).values()));
      if (!isRetry) {
        controller.updateLastExportedRecordPosition(batch.lastKey());
        batch.clear();
      }
    }

    private boolean post(String lines) {
      try {
        var http = (HttpURLConnection) URI.create(args.get("url") + "/").toURL().openConnection();
        http.setDoOutput(true);
        http.getOutputStream().write((lines + "\n").getBytes(StandardCharsets.UTF_8));
        http.getInputStream().close();
        return true;
      } catch (IOException failure) {
        return false;
      }
    }
  }
}
