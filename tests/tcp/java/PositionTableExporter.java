package example;

import com.zaxxer.hikari.HikariDataSource;
import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.ExporterException;
import io.camunda.zeebe.exporter.api.ExporterException.Compensation;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/**
 * Stores each record exactly once in PostgreSQL: one transaction inserts a batch and moves the
 * partition's row in a position table. Correct unless `bug` names a mistake.
 */
public class PositionTableExporter implements Exporter {
  private static final int BATCH = 50;

  /** After defects that were reported for a real exporter of this design. */
  public enum Bug {
    NONE,
    /** Each statement of a flush commits by itself. */
    AUTOCOMMIT,
    /** The record whose export failed is queued again when the broker retries it. */
    QUEUES_TWICE,
    /** Only `export` recovers from an unexpected position; the timer repeats its flush. */
    TIMER_IGNORES_MISMATCH,
    /** Only `open` notices that the database is behind; a flush carries on. */
    IGNORES_REWIND
  }

  /** The args. */
  public static class Config {
    public String url;
    public boolean pool;
    public Bug bug = Bug.NONE;
  }

  private record Row(long position, String json) {}

  private final List<Row> queue = new ArrayList<>();
  private Context context;
  private Config config;
  private Controller controller;
  private HikariDataSource pool;
  private Connection connection;
  private long stored;
  private long accepted;
  private boolean mustReopen;

  @Override
  public void configure(Context context) {
    this.context = context;
    config = context.getConfiguration().instantiate(Config.class);
  }

  @Override
  public void open(Controller controller) {
    this.controller = controller;
    queue.clear();
    mustReopen = false;
    try {
      connect();
      stored = lockPosition();
      commit();
    } catch (SQLException failure) {
      close();
      throw new ExporterException("Cannot read the position", failure);
    }
    accepted = stored;
    if (stored < controller.getLastExportedRecordPosition() && !controller.requestReplay(stored)) {
      context.getLogger().warn("The log no longer has all records after position {}", stored);
    }
    controller.scheduleCancellableTask(Duration.ofSeconds(1), this::tick);
  }

  @Override
  public void export(Record<?> record) {
    long position = record.getPosition();
    if (position > (config.bug == Bug.QUEUES_TWICE ? stored : accepted)) {
      queue.add(new Row(position, record.toJson()));
      accepted = position;
    } else if (position <= stored) {
      controller.updateLastExportedRecordPosition(position);
    }
    if (queue.size() >= BATCH) {
      flush(true);
    }
    if (mustReopen) {
      throw new ExporterException("The database has lost commits", Compensation.REOPEN);
    }
  }

  @Override
  public void close() {
    disconnect();
    if (pool != null) {
      pool.close();
      pool = null;
    }
  }

  private void tick() {
    try {
      flush(config.bug != Bug.TIMER_IGNORES_MISMATCH);
    } catch (ExporterException failure) {
      context.getLogger().warn("Flush failed", failure);
    }
    controller.scheduleCancellableTask(Duration.ofSeconds(1), this::tick);
  }

  private void flush(boolean handlesMismatch) {
    if (queue.isEmpty() || mustReopen) {
      return;
    }
    try {
      connect();
      long found = lockPosition();
      if (found != stored && !handlesMismatch) {
        throw new SQLException("Expected position " + stored + ", but found " + found);
      }
      if (found < stored && config.bug != Bug.IGNORES_REWIND) {
        mustReopen = true;
        disconnect();
        return;
      }
      // If it is ahead, the response to a commit was lost, or another leader has written.
      insertAfter(found);
      storePosition(Math.max(found, accepted));
      commit();
      stored = Math.max(found, accepted);
    } catch (SQLException failure) {
      disconnect();
      throw new ExporterException("Cannot write the batch", failure);
    }
    controller.updateLastExportedRecordPosition(accepted);
    accepted = stored;
    queue.clear();
  }

  private long lockPosition() throws SQLException {
    try (var create = prepare("INSERT INTO positions VALUES (?, -1) ON CONFLICT DO NOTHING")) {
      create.executeUpdate();
    }
    try (var select = prepare("SELECT pos FROM positions WHERE part = ? FOR UPDATE");
        var rows = select.executeQuery()) {
      rows.next();
      return rows.getLong(1);
    }
  }

  private void insertAfter(long position) throws SQLException {
    try (var insert = prepare("INSERT INTO events VALUES (?, ?, ?)")) {
      for (Row row : queue) {
        if (row.position() > position) {
          insert.setLong(2, row.position());
          insert.setString(3, row.json());
          insert.addBatch();
        }
      }
      insert.executeBatch();
    }
  }

  private void storePosition(long position) throws SQLException {
    try (var upsert = prepare("INSERT INTO positions VALUES (?, ?)"
        + " ON CONFLICT (part) DO UPDATE SET pos = excluded.pos")) {
      upsert.setLong(2, position);
      upsert.executeUpdate();
    }
  }

  /** The first parameter of every statement is the partition. */
  private PreparedStatement prepare(String sql) throws SQLException {
    PreparedStatement statement = connection.prepareStatement(sql);
    statement.setInt(1, context.getPartitionId());
    return statement;
  }

  private void connect() throws SQLException {
    if (config.pool && pool == null) {
      pool = new HikariDataSource();
      pool.setDriverClassName("org.postgresql.Driver");
      pool.setJdbcUrl(config.url);
      pool.setMaximumPoolSize(2);
    }
    if (connection == null) {
      connection = config.pool
          ? pool.getConnection()
          : new org.postgresql.Driver().connect(config.url, new Properties());
      connection.setAutoCommit(config.bug == Bug.AUTOCOMMIT);
    }
  }

  private void commit() throws SQLException {
    if (config.bug != Bug.AUTOCOMMIT) {
      connection.commit();
    }
    if (pool != null) {
      connection.close(); // returns it to the pool
      connection = null;
    }
  }

  /** After a failover, the connection may lead to a replica, so a pool must not keep it either. */
  private void disconnect() {
    Connection old = connection;
    connection = null;
    try {
      if (old != null && pool != null) {
        pool.evictConnection(old); // closes it; closing it again can throw a NullPointerException
      } else if (old != null) {
        old.close();
      }
    } catch (SQLException failure) {
      context.getLogger().debug("Close failed", failure);
    }
  }
}
