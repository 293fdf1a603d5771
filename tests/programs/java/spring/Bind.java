import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Map;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.StandardEnvironment;

/** Prints the exporters that Spring Boot itself finds in the current folder's application.yaml. */
final class Bind {
  public record Exporter(String jarPath, String className, Map<String, Object> args) {}

  public static void main(String[] arguments) throws Exception {
    var environment = new StandardEnvironment();
    ConfigurationPropertySources.attach(environment);
    ConfigDataEnvironmentPostProcessor.applyTo(environment);
    new ObjectMapper().writeValue(System.out, Binder.get(environment)
        .bind("zeebe.broker.exporters", Bindable.mapOf(String.class, Exporter.class)).get());
  }
}
