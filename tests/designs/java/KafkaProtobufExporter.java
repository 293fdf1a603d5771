package example;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.LongSerializer;

/** All records as Protobuf in one topic, at least once, keyed by their process instance. */
public class KafkaProtobufExporter extends BackgroundExporter {
  private KafkaProducer<Long, byte[]> producer;

  @Override
  boolean wants(Event event) {
    return true;
  }

  @Override
  void send(List<Event> events) throws IOException, ExecutionException, InterruptedException {
    if (producer == null) {
      Map<String, Object> settings = Map.of(
          "bootstrap.servers", config.url,
          "acks", "all",
          "linger.ms", 2,
          "max.block.ms", 2000,
          "request.timeout.ms", 2000,
          "delivery.timeout.ms", 2500,
          "max.request.size", 16 << 20);
      producer = new KafkaProducer<>(settings, new LongSerializer(), new ByteArraySerializer());
    }
    var receipts = new ArrayList<Future<?>>();
    for (Event event : events) {
      long key = event.value().path("processInstanceKey").asLong(event.key());
      var receipt = producer.send(new ProducerRecord<>(config.topic, key, Protobuf.encode(event)));
      if (receipt.isDone()) {
        receipt.get(); // without metadata, every further record would wait for it again
      }
      receipts.add(receipt);
    }
    for (Future<?> receipt : receipts) {
      receipt.get();
    }
  }

  @Override
  void disconnect() {
    var closed = producer;
    producer = null;
    if (closed != null) {
      closed.close(Duration.ZERO);
    }
  }
}
