package example;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import javax.sql.DataSource;
import org.mariadb.jdbc.MariaDbDataSource;

/** An archive in MariaDB: each row is a batch of records, as compressed lines of JSON. */
public class GzipArchiveExporter extends ExactlyOnceExporter {
  @Override
  DataSource dataSource() throws SQLException {
    return new MariaDbDataSource(
        config.url + "&connectTimeout=2000&socketTimeout=2000&sessionVariables=wait_timeout=10");
  }

  @Override
  String onDuplicatePosition() {
    return "ON DUPLICATE KEY UPDATE last_position = last_position";
  }

  @Override
  boolean wants(Event event) {
    return true;
  }

  @Override
  void apply(List<Event> events) throws SQLException, IOException {
    var bytes = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(bytes)) {
      for (Event event : events) {
        gzip.write((event.json() + "\n").getBytes(StandardCharsets.UTF_8));
      }
    }
    execute("INSERT INTO archive_chunk (partition_id, from_position, to_position, record_count,"
            + " content) VALUES (?, ?, ?, ?, ?)",
        context.getPartitionId(), events.getFirst().position(), events.getLast().position(),
        events.size(), bytes.toByteArray());
  }
}
