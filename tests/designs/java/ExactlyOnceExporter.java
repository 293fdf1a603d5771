package example;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/** A locked row with the partition's position keeps out repeats and deposed leaders. */
public abstract class ExactlyOnceExporter extends SqlExporter {
  /** Gets at least one event, and only those that no transaction has committed. */
  abstract void apply(List<Event> events) throws SQLException, IOException;

  String onDuplicatePosition() {
    return "ON CONFLICT DO NOTHING";
  }

  @Override
  void write(List<Event> events) throws SQLException, IOException {
    long stored = lockPosition();
    List<Event> fresh = events.stream().filter(event -> event.position() > stored).toList();
    if (!fresh.isEmpty()) {
      apply(fresh);
      execute("UPDATE exporter_position SET last_position = ? WHERE partition_id = ?",
          fresh.getLast().position(), context.getPartitionId());
    }
  }

  private long lockPosition() throws SQLException {
    int partition = context.getPartitionId();
    execute("INSERT INTO exporter_position VALUES (?, -1) " + onDuplicatePosition(), partition);
    try (var select = connection.prepareStatement(
        "SELECT last_position FROM exporter_position WHERE partition_id = ? FOR UPDATE")) {
      select.setInt(1, partition);
      var rows = select.executeQuery();
      rows.next();
      return rows.getLong(1);
    }
  }
}
