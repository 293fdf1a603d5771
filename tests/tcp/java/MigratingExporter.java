package example;

import io.camunda.zeebe.exporter.api.ExporterException;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import java.sql.SQLException;
import java.util.Properties;

/**
 * Migrates its schema in `open`. Concurrent `CREATE TABLE IF NOT EXISTS` can fail in PostgreSQL,
 * which a retry repairs. A table without a primary key can get a version twice, which lasts.
 */
public class MigratingExporter extends JdbcExporter {
  /** The args. */
  public static class Settings {
    public String url;
    public boolean createsTable;
  }

  private Settings settings;

  @Override
  public void configure(Context context) {
    super.configure(context);
    settings = context.getConfiguration().instantiate(Settings.class);
  }

  @Override
  public void open(Controller controller) {
    try (var connection = new org.postgresql.Driver().connect(settings.url, new Properties());
        var sql = connection.createStatement()) {
      if (settings.createsTable) {
        sql.execute("CREATE TABLE IF NOT EXISTS versions (version int PRIMARY KEY)");
      }
      if (!sql.executeQuery("SELECT * FROM versions").next()) {
        sql.execute("INSERT INTO versions VALUES (1)");
      }
    } catch (SQLException failure) {
      throw new ExporterException("Cannot migrate the schema", failure);
    }
    super.open(controller);
  }
}
