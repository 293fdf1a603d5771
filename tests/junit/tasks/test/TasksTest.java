package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import io.camunda.zeebe.protocol.record.ValueType;
import io.camunda.zeebe.protocol.record.value.JobRecordValue;
import java.net.URI;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;
import redis.clients.jedis.Jedis;
import waggle.junit.Card;
import waggle.junit.Run;
import waggle.junit.Sink;
import waggle.junit.Waggle;

/** A team's tests. The suite chooses the server, and whether the exporter is correct. */
final class TasksTest {
  private final String server = System.getProperty("server");
  private final String mode = System.getProperty("mode");

  private Card redis() {
    return Waggle.card(SmallExporter.class).arg("port", "${sink.port}").arg("mode", mode)
        .database("redis://" + server);
  }

  private Card postgres() {
    return Waggle.card(SqlExporter.class).arg("mode", mode).arg("user", "${sink.user}")
        .arg("url", "jdbc:postgresql://${sink.host}:${sink.port}/${sink.database}")
        .database("jdbc:postgresql://" + server + "/postgres", "postgres", "a-secret");
  }

  @TestFactory
  DynamicNode assertion() {
    return redis().check(run -> {
      try (var jedis = new Jedis(URI.create(run.url()))) {
        for (var job : run.lastEvents(ValueType.JOB)) {
          assertEquals(job.getIntent().name(), jedis.hget("jobs", "" + job.getKey()));
        }
      }
    }).tests();
  }

  @TestFactory
  DynamicNode approved() {
    return redis().approvedState();
  }

  @TestFactory
  DynamicNode upgradeScenario() {
    return redis().scenarios(Path.of("upgrade.yaml"));
  }

  @TestFactory
  DynamicNode fuzz() {
    return redis().arg("swallow", Boolean.getBoolean("swallow")).fuzz();
  }

  @TestFactory
  DynamicNode queue() {
    var jedis = new Jedis(URI.create("redis://" + server));
    return Waggle.card(SmallExporter.class).arg("port", "${sink.port}").arg("mode", mode)
        .arg("swallow", Boolean.getBoolean("swallow"))
        .sink(Sink.of(server, rows -> {
          for (byte[] next; (next = jedis.lpop("jobs".getBytes(UTF_8))) != null; ) {
            rows.consumed("jobs", next);
          }
        }, () -> jedis.del("jobs"))).tests();
  }

  @TestFactory
  DynamicNode rabbit() throws Exception {
    var factory = new ConnectionFactory();
    factory.setUri("amqp://" + server);
    Channel channel = factory.newConnection().createChannel();
    channel.queueDeclare("jobs", true, false, false, null);
    return Waggle.card(RabbitExporter.class).arg("mode", mode)
        .arg("uri", "amqp://${sink.host}:${sink.port}")
        .sink(Sink.of(server, rows -> {
          for (GetResponse next; (next = channel.basicGet("jobs", true)) != null; ) {
            rows.consumed("jobs", next.getBody());
          }
        }, () -> channel.queuePurge("jobs"))).tests();
  }

  @TestFactory
  DynamicNode h2() {
    String url = "jdbc:h2:tcp://%s/mem:test;DB_CLOSE_DELAY=-1;NETWORK_TIMEOUT=10000";
    String[] tables = System.getProperty("tables").split(",");
    return Waggle.card(SqlExporter.class).arg("mode", mode).arg("user", "sa")
        .arg("url", url.formatted("${sink.host}:${sink.port}"))
        .sink(Sink.jdbc(url.formatted(server), "sa", "", tables))
        .check(TasksTest::jobsHaveTheirType).tests();
  }

  @TestFactory
  DynamicNode ownProcess() {
    return postgres().workload(Path.of("mailing.bpmn")).check(TasksTest::jobsHaveTheirType)
        .check(run -> assertTrue(run.records().stream()
            .anyMatch(record -> record.toJson().contains("\"bpmnProcessId\":\"mailing\""))))
        .tests();
  }

  @TestFactory
  DynamicNode brokenTest() {
    return postgres()
        .check(run -> assertAll(() -> run.jdbc().createStatement().execute("TABLE misspelt")))
        .tests();
  }

  @TestFactory
  DynamicNode previousRelease() {
    return redis().previous(Path.of("previous.jar")).previousArg("mode", "latest").tests();
  }

  @TestFactory
  DynamicNode known() {
    return redis().arg("swallow", true).knownFailure("sink-down sink-state", "ticket 12").tests();
  }

  @TestFactory
  DynamicNode history() {
    return redis().history(Path.of("dump.ndjson")).tests();
  }

  @TestFactory
  DynamicNode settings() {
    return redis().varySettings().vary("mode").whole().tests();
  }

  private static void jobsHaveTheirType(Run run) throws SQLException {
    var query = run.jdbc().prepareStatement("SELECT kind FROM jobs WHERE id = ?");
    for (var job : run.<JobRecordValue>lastEvents(ValueType.JOB)) {
      query.setLong(1, job.getKey());
      var row = query.executeQuery();
      assertEquals(job.getValue().getType(), row.next() ? row.getString(1) : null);
    }
  }
}
