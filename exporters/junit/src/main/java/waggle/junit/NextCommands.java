package waggle.junit;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The commands that a summary recommends. Those that run the card again keep the current settings,
 * on which a failure may depend. Fuzzing and approving accept other options, so they keep none.
 */
record NextCommands(BuildTool tool) {
  private static final String PLACEHOLDER = "{}";
  private static final Pattern SELECTION = Pattern.compile("(?<!\\S)--only[= ]\\S+ ?");
  private static final Pattern VALUE =
      Pattern.compile("(?<!\\S)(--(?:args|previous-args|database)[= ])(\\S+)");

  /** For Waggle, which fills in the placeholders; see junit_caller.h. */
  Map<String, String> variables(boolean isCard) {
    return Map.of(
        "WAGGLE_JUNIT", "1",
        "WAGGLE_JUNIT_TEST", tool.command(program()),
        "WAGGLE_JUNIT_OPTIONS", withOptions(PLACEHOLDER),
        "WAGGLE_JUNIT_WHOLE", with(card(unselected()), "waggle.whole", "true"),
        "WAGGLE_JUNIT_FUZZ", fuzz(PLACEHOLDER),
        "WAGGLE_JUNIT_APPROVE", with(program(), "waggle.approve", "true"),
        "WAGGLE_JUNIT_VERBOSE",
        with(isCard ? card(options()) : program(), "waggle.verbose", "true"));
  }

  /** These options replace a selection of cases. */
  String withOptions(String options) {
    return tool.command(card((unselected() + " " + options).strip()));
  }

  String fuzz(String duration) {
    return with(program(), "waggle.fuzz", duration);
  }

  private String with(Map<String, String> settings, String property, String value) {
    settings.put(property, value);
    return tool.command(settings);
  }

  private static Map<String, String> program() {
    Map<String, String> settings = new LinkedHashMap<>();
    putUnlessEmpty(settings, "waggle.program", Program.setting("waggle.program"));
    putUnlessEmpty(settings, "waggle.jar", TestProject.jar());
    return settings;
  }

  private static Map<String, String> card(String options) {
    Map<String, String> settings = program();
    putUnlessEmpty(settings, "waggle.options", options);
    putUnlessEmpty(settings, "waggle.whole", Program.setting("waggle.whole"));
    return settings;
  }

  private static void putUnlessEmpty(Map<String, String> settings, String property, String value) {
    if (!value.isEmpty()) {
      settings.put(property, value);
    }
  }

  private static String unselected() {
    return SELECTION.matcher(options()).replaceAll("").strip();
  }

  private static String options() {
    return VALUE.matcher(String.join(" ", Program.options()))
        .replaceAll(option -> Matcher.quoteReplacement(withoutSecret(option)));
  }

  /** The commands are also written to the card's page. */
  private static String withoutSecret(MatchResult option) {
    boolean isPublic =
        option.group(1).startsWith("--database") && !Card.mayHaveSecret(option.group(2));
    return isPublic ? option.group() : option.group(1) + "*****";
  }
}
