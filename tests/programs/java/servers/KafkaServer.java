import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;

/** A real Kafka in the current folder, on the port that the exporter takes by default. */
final class KafkaServer {
  private static final String SETTINGS = """
      process.roles=broker,controller
      node.id=1
      controller.quorum.voters=1@127.0.0.1:9093
      controller.listener.names=CONTROLLER
      listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093
      log.dirs=data
      log.cleaner.enable=false
      transaction.state.log.num.partitions=1
      transaction.state.log.replication.factor=1
      transaction.state.log.min.isr=1
      """;
  private static final Map<String, Object> CLIENT = Map.of("bootstrap.servers", "127.0.0.1:9092",
      "isolation.level", "read_committed", "key.deserializer", StringDeserializer.class,
      "value.deserializer", StringDeserializer.class);

  public static void main(String[] arguments) throws Exception {
    String file = Files.writeString(Path.of("kafka.properties"), SETTINGS).toString();
    StorageTool.execute(
        new String[] {"format", "-t", Uuid.randomUuid().toString(), "-c", file}, System.err);
    new KafkaRaftServer(KafkaConfig.fromProps(Utils.loadProps(file)), Time.SYSTEM).startup();
    Contents.serve(8092, KafkaServer::committed);
  }

  /** Open transactions are those of killed exporters, and would hide all that is behind them. */
  private static String committed(String topic) throws Exception {
    var partition = new TopicPartition(topic, 0);
    var lines = new StringBuilder();
    try (var admin = Admin.create(CLIENT); var reader = new KafkaConsumer<String, String>(CLIENT)) {
      admin.fenceProducers(admin.listTransactions().all().get().stream()
          .filter(each -> each.state() == TransactionState.ONGOING)
          .map(TransactionListing::transactionalId).toList()).all().get();
      long end = admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
          .partitionResult(partition).get().offset();
      reader.assign(List.of(partition));
      reader.seek(partition, 0);
      while (reader.position(partition) < end) {
        reader.poll(Duration.ofMillis(100)).forEach(each -> lines.append(each.value() + "\n"));
      }
    }
    return lines.toString();
  }
}
