package waggle.junit;

import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordValue;
import io.camunda.zeebe.protocol.record.ValueType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A finished run, whose sink should be complete. It is valid during {@link Card#check}. */
public final class Run {
  private final Map<String, String> variables;
  private final Sink sink; // or null
  private final Map<String, List<Record<?>>> parsed = new HashMap<>();
  private Connection connection;

  Run(Map<String, String> variables, Sink sink) {
    this.variables = variables;
    this.sink = sink;
  }

  /** The records that the exporter has acknowledged, by partition and position. */
  public List<Record<?>> records() {
    return parsed.computeIfAbsent("WAGGLE_RECORDS", this::read);
  }

  /** Of those, the last event of each value type and key. */
  public List<Record<?>> lastEvents() {
    return parsed.computeIfAbsent("WAGGLE_LAST_EVENTS", this::read);
  }

  /** The last event of each entity of this type, such as of each job. */
  @SuppressWarnings("unchecked")
  public <T extends RecordValue> List<Record<T>> lastEvents(ValueType type) {
    return lastEvents().stream().filter(event -> event.getValueType() == type)
        .map(event -> (Record<T>) event).toList();
  }

  /** A connection to the run's database, without faults. Waggle closes it. */
  public Connection jdbc() throws SQLException {
    if (connection == null || connection.isClosed()) {
      connection = sink instanceof JdbcSink tables ? tables.connect()
          : DriverManager.getConnection("jdbc:" + url().replaceFirst("//[^/]*@", "//")
                  .replaceFirst("^postgres:", "postgresql:"),
              variables.get("WAGGLE_SINK_USER"), variables.get("WAGGLE_SINK_PASSWORD"));
    }
    return connection;
  }

  /** The URL of the run's database, with the login and without {@code jdbc:}. */
  public String url() {
    return ofDatabase("WAGGLE_SINK_URL");
  }

  /** The name, number or file of the run's database. */
  public String database() {
    return ofDatabase("WAGGLE_SINK_DATABASE");
  }

  /** Of the server itself, not of the proxy. */
  public String host() {
    return get("WAGGLE_SINK_HOST", "database() or sink()");
  }

  /** Of the server itself, not of the proxy. */
  public int port() {
    return Integer.parseInt(get("WAGGLE_SINK_PORT", "database() or sink()"));
  }

  /** The value of <code>${run.folder}</code>. */
  public Path folder() {
    return Path.of(get("WAGGLE_RUN_FOLDER", "${run.folder} in an argument"));
  }

  void close() throws SQLException {
    if (connection != null) {
      connection.close();
    }
  }

  private String ofDatabase(String variable) {
    if (sink != null) {
      throw new IllegalStateException("Waggle knows only the host and the port of a sink()");
    }
    return get(variable, "database()");
  }

  private String get(String variable, String needed) {
    if (!variables.containsKey(variable)) {
      throw new IllegalStateException("This method of Run needs " + needed);
    }
    return variables.get(variable);
  }

  private List<Record<?>> read(String variable) {
    var parser = RecordLoader.parser(Path.of(get("WAGGLE_JAVA_HOST", "a Java exporter")));
    try (Stream<String> lines = Files.lines(Path.of(variables.get(variable)))) {
      return lines.<Record<?>>map(parser).toList();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
