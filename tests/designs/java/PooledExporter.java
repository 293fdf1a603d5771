package example;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.SQLException;
import javax.sql.DataSource;

/** The outbox, with a connection from a pool for each batch. */
public class PooledExporter extends OutboxExporter {
  private HikariDataSource pool;

  @Override
  DataSource dataSource() throws SQLException {
    if (pool == null) {
      pool = new HikariDataSource();
      pool.setDataSource(super.dataSource());
      pool.setMaximumPoolSize(2);
    }
    return pool;
  }

  @Override
  void endBatch(boolean isCommitted) {
    if (!isCommitted && connection != null) {
      pool.evictConnection(connection); // its server may have become a replica
      connection = null; // the pool closes it
    }
    disconnect();
  }

  @Override
  public void close() {
    super.close();
    if (pool != null) {
      pool.close();
      pool = null;
    }
  }
}
