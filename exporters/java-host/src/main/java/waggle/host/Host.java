package waggle.host;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.camunda.zeebe.protocol.record.Record;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The JVM of one broker process: answers the line protocol for all its Java exporters. */
public final class Host {
  private static final String RECORD_KEY = "\"record\":";

  // As in a broker, statics of a JAR are shared by partitions and last until the process ends.
  private final Map<String, JarLoader> loaders = new HashMap<>();
  private final Map<Long, Instance> instances = new HashMap<>();
  private final Rounds rounds = new Rounds();
  private final List<String> classPath;

  Host(List<String> classPath) {
    this.classPath = classPath;
  }

  /** Serves standard input until it ends. The arguments are the entries of `classPath`. */
  public static void main(String[] arguments) throws IOException {
    if (List.of(arguments).equals(List.of("--rehearse"))) {
      Rehearsal.play();
      return;
    }
    if (arguments.length == 2 && arguments[0].equals("--report-coverage")) {
      CoverageReport.write(Path.of(arguments[1]));
      return;
    }
    if (arguments.length == 2 && arguments[0].equals("--list-exporters")) {
      JarExporters.of(Path.of(arguments[1])).forEach(System.out::println);
      return;
    }
    var calls = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var answers = new FileOutputStream(FileDescriptor.out);
    Conversation.connect(calls, answers);
    System.setIn(InputStream.nullInputStream());
    System.setErr(Logs.watchedErr());
    System.setOut(System.err);
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      Linkage.note(failure);
      Logs.noteDeath("the thread \"" + thread.getName() + "\"", failure);
      System.err.print("Exception in thread \"" + thread.getName() + "\" ");
      failure.printStackTrace();
    });
    var host = new Host(List.of(arguments));
    int status = 0;
    try {
      for (String line = calls.readLine(); line != null; line = calls.readLine()) {
        String answer = line.equals(Reset.REQUEST) ? null : host.answer(line).toString();
        if (answer == null || Reset.isUnderWay()) {
          if (!Reset.perform(host.instances.values(), host.loaders.values())) {
            break;
          }
          answer = Reset.RESPONSE;
        }
        answers.write((answer + "\n").getBytes(StandardCharsets.UTF_8));
      }
    } catch (Throwable failure) {
      failure.printStackTrace();
      status = 1;
    }
    // Exporters leave threads behind, and their shutdown hooks would flush what a kill loses.
    Runtime.getRuntime().halt(status);
  }

  ObjectNode answer(String line) throws IOException {
    JsonNode call = Json.MAPPER.readTree(line);
    ObjectNode answer = Json.MAPPER.createObjectNode();
    answer.put("call", call.path("call").asLong()).put("result", "ok");
    String what = call.path("do").asText();
    long number = call.path("instance").asLong();
    if (what.equals("destroy")) {
      rounds.remove(instances.remove(number));
      VirtualThreads.mirror();
      return answer;
    }
    if (what.equals("heap")) {
      LiveHeap.bytes().ifPresent(bytes -> answer.put("heapBytes", bytes));
      return answer;
    }
    Alarms.beginCall(call.path("now").asLong());
    try {
      if (what.equals("configure")) {
        ArrayNode features = answer.putArray("features").add("instances").add("idle").add("heap");
        instances.put(number, new Instance(loader(call.path("jarPath").asText()), call));
        instances.get(number).describeFeatures(features);
        if (!OwnPackages.all().isEmpty()) {
          features.add("clock");
        }
      } else {
        Conversation.beginCall(call.path("call").asLong(), instances.get(number).controller());
        answer.put("result", Rounds.ARE_ENABLED
            ? rounds.dispatch(instances.get(number), what, call, line)
            : dispatch(instances.get(number), what, call, line));
      }
    } catch (Throwable failure) {
      answer.put("result", resultOf(instances.get(number), what, failure));
      answer.put("reason", Logs.describe(failure));
      Linkage.note(failure);
    }
    Conversation.endCall();
    Coverage.save();
    addMistakes(answer);
    Thread.interrupted(); // an exporter's interrupt must not reach the next call
    ArrayNode actions = answer.putArray("actions");
    long slept = Alarms.endCall();
    if (slept > 0) {
      Json.action(actions, "spend").put("ns", slept);
    }
    Logs.drainTo(actions);
    if (instances.containsKey(number)) {
      instances.get(number).drainTo(actions);
    }
    rounds.drainTo(actions);
    return answer;
  }

  /** A real broker stops all exporters of the partition when a scheduled task throws. */
  private static String resultOf(Instance instance, String what, Throwable failure) {
    return switch (what) {
      case "timer" -> "fatal";
      case "export" -> instance.asksToReopen(failure) ? "reopen" : "retry";
      default -> "retry";
    };
  }

  /** These fail the call even if they happened in another thread. */
  private static void addMistakes(ObjectNode answer) {
    String misuse = Lifetime.takeMisuse();
    String linkage = Linkage.take();
    if (linkage != null) {
      answer.put("result", "retry").put("reason", linkage).put("misconfigured", true);
    } else if (misuse != null) {
      answer.put("result", "fatal").put("reason", misuse);
    }
  }

  /** Returns the call's result. */
  static String dispatch(Instance instance, String what, JsonNode call, String line)
      throws Exception {
    instance.enter();
    switch (what) {
      case "open" -> instance.open(
          call.path("position").asLong(), call.path("metadataBase64").binaryValue());
      case "accept", "export" -> {
        return offer(instance, what, call.path("record"), recordText(line));
      }
      case "timer" -> instance.timer(call.path("timer").asLong());
      case "idle" -> {
        // The response carries what its threads have done.
      }
      case "purge" -> instance.purge();
      case "close" -> instance.close();
      default -> throw new IllegalStateException("build the Java host again: it lacks " + what);
    }
    return "ok";
  }

  private static String offer(Instance instance, String what, JsonNode tree, String text) {
    var lifetime = new Lifetime(tree.path("position").asLong());
    Comparisons.noteRecord(tree);
    try {
      Record<?> record = Records.of(tree, text, lifetime);
      if (what.equals("accept")) {
        return instance.accepts(record) ? "ok" : "filtered";
      }
      instance.export(record, instance.exporter()::export);
      return "ok";
    } finally {
      lifetime.end();
    }
  }

  static String recordText(String line) {
    return line.substring(line.indexOf(RECORD_KEY) + RECORD_KEY.length(), line.length() - 1);
  }

  private JarLoader loader(String path) throws IOException {
    if (!loaders.containsKey(path)) {
      loaders.put(path, new JarLoader(path, classPath));
    }
    return loaders.get(path);
  }
}
