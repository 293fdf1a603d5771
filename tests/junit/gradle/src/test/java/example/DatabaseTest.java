package example;

import java.util.Map;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;
import waggle.junit.Waggle;

final class DatabaseTest {
  @TestFactory
  DynamicNode card() {
    // The form in which Testcontainers gives the address.
    String server = "jdbc:postgresql://127.0.0.1:" + System.getenv("PORT");
    String url = "jdbc:postgresql://${sink.host}:${sink.port}/${sink.database}?user=${sink.user}";
    return Waggle.card(JdbcExporter.class)
        .args(Map.of("url", url + "&socketTimeout=60", "batch", 25, "onlyJobs", true,
            "run", "a \"name\" with é and 🐝"))
        .arg("bug", JdbcExporter.Bug.DROPS_FAILED_BATCH)
        .database(server + "/postgres?loggerLevel=OFF", "postgres", "p@ss word/1")
        .tests();
  }
}
