import com.zaxxer.hikari.HikariDataSource;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import org.flywaydb.core.Flyway;
import org.hibernate.cfg.Configuration;

/** Uses a pool, Flyway and Hibernate as an exporter would. Arguments: a folder and a JDBC URL. */
final class MysqlClients {
  private static final String MIGRATION = """
      CREATE TABLE migrated (id int PRIMARY KEY) ENGINE=InnoDB;
      CREATE TRIGGER doubled BEFORE INSERT ON migrated FOR EACH ROW SET NEW.id = 2 * NEW.id;
      CREATE PROCEDURE put(n int) INSERT INTO migrated VALUES (n);
      """;

  @Entity(name = "job")
  static class Job {
    @Id @GeneratedValue Long id;
    String state = "open";
  }

  public static void main(String[] arguments) throws Exception {
    Files.writeString(Path.of(arguments[0], "V1__first.sql"), MIGRATION);
    try (var pool = new HikariDataSource()) {
      pool.setJdbcUrl(arguments[1]);
      pool.setMaximumPoolSize(3);
      pool.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
      Flyway.configure().dataSource(pool).locations("filesystem:" + arguments[0]).load().migrate();
      var settings = new Configuration().addAnnotatedClass(Job.class);
      settings.getProperties().put("hibernate.connection.datasource", pool);
      settings.setProperty("hibernate.hbm2ddl.auto", "update");
      try (var sessions = settings.buildSessionFactory()) {
        sessions.inTransaction(session -> {
          session.persist(new Job());
          session.createMutationQuery("update job j set j.state = 'done'").executeUpdate();
          session.createQuery("from job j where j.state = 'done'", Job.class).getSingleResult();
          session.createMutationQuery("delete from job j where j.id > 0").executeUpdate();
        });
      }
      callAndCancel(pool);
    }
  }

  private static void callAndCancel(HikariDataSource pool) throws SQLException {
    try (var connection = pool.getConnection();
        var call = connection.prepareCall("{call put(?)}");
        var slow = connection.createStatement()) {
      call.setInt(1, 1);
      call.execute();
      connection.getMetaData().getImportedKeys(connection.getCatalog(), null, "migrated").close();
      slow.setQueryTimeout(1);
      try {
        slow.execute("SELECT id FROM migrated WHERE sleep(600) = 0");
      } catch (SQLException expected) {
        return;
      }
      throw new AssertionError("the query was not cancelled");
    }
  }
}
