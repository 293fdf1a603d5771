import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Creates a topic and writes to it in a transaction. Arguments: an address and the topic. */
final class KafkaClients {
  public static void main(String[] arguments) throws Exception {
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", arguments[0]));
    try (var admin = Admin.create(settings)) {
      if (!admin.listTopics().names().get().contains(arguments[1])) {
        admin.createTopics(List.of(new NewTopic(arguments[1], 1, (short) 1))).all().get();
      }
    }
    settings.put("transactional.id", "java");
    var strings = new StringSerializer();
    try (var producer = new KafkaProducer<>(settings, strings, strings)) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(arguments[1], "from Java"));
      producer.commitTransaction();
    }
  }
}
