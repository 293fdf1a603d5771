import com.google.protobuf.Any;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.ringbuffer.Ringbuffer;
import io.zeebe.exporter.proto.Schema;

/** A real Hazelcast member that looks for no others and does not phone home. */
final class HazelcastServer {
  public static void main(String[] arguments) throws Exception {
    var config = new Config().setProperty("hazelcast.phone.home.enabled", "false")
        .setProperty("hazelcast.socket.bind.any", "false")
        .setProperty("hazelcast.local.localAddress", "127.0.0.1")
        .setProperty("hazelcast.logging.type", "none");
    config.getNetworkConfig().setPort(5701);
    config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
    config.getNetworkConfig().getJoin().getMulticastConfig().setEnabled(false);
    config.getRingbufferConfig("default").setCapacity(1_000_000);
    HazelcastInstance member = Hazelcast.newHazelcastInstance(config);
    Contents.serve(8701, name -> positions(member.getRingbuffer(name)));
  }

  private static String positions(Ringbuffer<byte[]> ring) throws Exception {
    var lines = new StringBuilder();
    for (long at = ring.headSequence(), last = ring.tailSequence(); at <= last; at++) {
      Any packed = Schema.Record.parseFrom(ring.readOne(at)).getRecord();
      String name = packed.getTypeUrl().replaceAll(".*\\.", "");
      var type = Schema.getDescriptor().findMessageTypeByName(name);
      var field = (Message) DynamicMessage.parseFrom(type, packed.getValue())
          .getField(type.findFieldByName("metadata"));
      var metadata = Schema.RecordMetadata.parseFrom(field.toByteString());
      lines.append(metadata.getPartitionId() + " " + metadata.getPosition() + "\n");
    }
    return lines.toString();
  }
}
