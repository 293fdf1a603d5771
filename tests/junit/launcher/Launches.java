package launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.spi.ToolProvider;

/**
 * Runs `junit` or `javac` once for each line of its input, and prints the exit code.
 *
 * <p>A line has words that are separated by NUL: a file for the output, the tool, and then system
 * properties (-DNAME=VALUE) and the tool's arguments.
 */
public final class Launches {
  private Launches() {}

  /** Ends with its input. */
  public static void main(String[] unused) throws Exception {
    PrintStream responses = System.out;
    var requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      List<String> words = List.of(line.split("\0"));
      Properties original = (Properties) System.getProperties().clone();
      try (var output = new PrintStream(words.get(0), UTF_8)) {
        System.setOut(output);
        System.setErr(output);
        int exitCode = launch(words.get(1), words.subList(2, words.size()), output);
        releaseOutputFolders();
        responses.println(exitCode);
      }
      System.setProperties(original);
    }
    System.exit(0); // a test may have left threads of a client running
  }

  private static int launch(String tool, List<String> words, PrintStream output) {
    List<String> arguments = new ArrayList<>();
    for (String word : words) {
      if (word.startsWith("-D")) {
        String[] property = word.substring(2).split("=", 2);
        System.setProperty(property[0], property[1]);
      } else {
        arguments.add(word);
      }
    }
    return ToolProvider.findFirst(tool).orElseThrow()
        .run(output, output, arguments.toArray(String[]::new));
  }

  /** The library would keep them until the JVM ends. */
  private static void releaseOutputFolders() throws Exception {
    var field = Class.forName("waggle.junit.OutputFolder").getDeclaredField("CLAIMED");
    field.setAccessible(true);
    Map<?, ?> claimed = (Map<?, ?>) field.get(null);
    for (Object lock : claimed.values()) {
      ((FileChannel) lock).close();
    }
    claimed.clear();
  }
}
