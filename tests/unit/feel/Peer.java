import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.camunda.feel.FeelEngine;
import org.camunda.feel.api.FeelEngineApi;

/** What FEEL-Scala makes of each line of standard input, in the form of cases.txt. */
public final class Peer {
    private static String answer(FeelEngineApi engine, String expression) {
        try {
            var result = engine.evaluateExpression(
                    "string([" + expression + "])", java.util.Map.<String, Object>of());
            if (result.isFailure() || result.result() == null) {
                return "fails";
            }
            String list = result.result().toString();
            return list.substring(1, list.length() - 1).replace("\n", "\\n");
        } catch (RuntimeException e) {
            return "throws";
        }
    }

    public static void main(String[] arguments) {
        var engine = new FeelEngineApi(new FeelEngine.Builder().build());
        var out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(line -> out.println(line + "  ==>  " + answer(engine, line)));
        out.flush();
    }
}
