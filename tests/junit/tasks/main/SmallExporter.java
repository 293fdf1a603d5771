package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.ExporterException;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordType;
import io.camunda.zeebe.protocol.record.ValueType;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;

/** Writes job events to Redis without a client library. `mode` selects what it stores. */
public final class SmallExporter implements Exporter {
  /** The args. */
  public static final class Settings {
    public int port;
    public String mode;

    /** A defect: acknowledges a record although its write failed. */
    public boolean swallow;
  }

  private Settings settings;
  private Controller controller;
  private Socket socket;
  private BufferedReader replies;

  @Override
  public void configure(final Context context) {
    settings = context.getConfiguration().instantiate(Settings.class);
    context.setFilter(new Context.RecordFilter() {
      @Override
      public boolean acceptType(final RecordType type) {
        return type == RecordType.EVENT;
      }

      @Override
      public boolean acceptValue(final ValueType type) {
        return type == ValueType.JOB;
      }
    });
  }

  @Override
  public void open(final Controller controller) {
    this.controller = controller;
  }

  @Override
  public void export(final Record<?> record) {
    try {
      store(record);
    } catch (final IOException failure) {
      close();
      if (!settings.swallow) {
        throw new ExporterException("Cannot store the record", failure);
      }
    }
    controller.updateLastExportedRecordPosition(record.getPosition());
  }

  private void store(final Record<?> record) throws IOException {
    final String key = Long.toString(record.getKey());
    switch (settings.mode) {
      // A correct projection: the latest state of each job.
      case "latest" -> send("HSET", "jobs", key, record.getIntent().name());
      case "queue" -> send("RPUSH", "jobs", record.toJson());
      // Wrong projections: every job stays CREATED; some jobs are missing; nothing is stored.
      case "first" -> send("HSETNX", "jobs", key, record.getIntent().name());
      case "half" -> {
        if (Long.bitCount(record.getKey()) % 2 == 1) {
          send("HSET", "jobs", key, record.getIntent().name());
        }
      }
      case "nothing" -> send("PING");
      default -> throw new IllegalArgumentException(settings.mode);
    }
  }

  private void send(final String... words) throws IOException {
    if (socket == null) {
      socket = new Socket("127.0.0.1", settings.port);
      socket.setSoTimeout(2000);
      replies = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    }
    final var request = new StringBuilder("*" + words.length + "\r\n");
    for (final String word : words) {
      request.append("$" + word.getBytes(UTF_8).length + "\r\n" + word + "\r\n");
    }
    socket.getOutputStream().write(request.toString().getBytes(UTF_8));
    final String reply = replies.readLine();
    if (reply == null || reply.startsWith("-")) {
      throw new IOException("Redis replied " + reply);
    }
  }

  @Override
  public void close() {
    try (Socket old = socket) {
      socket = null;
    } catch (final IOException alreadyBroken) {
      // Nothing is left to release.
    }
  }
}
