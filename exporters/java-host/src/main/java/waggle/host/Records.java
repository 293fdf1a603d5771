package waggle.host;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.ValueType;
import io.camunda.zeebe.protocol.record.ValueTypeMapping;
import io.camunda.zeebe.protocol.record.intent.Intent;
import io.camunda.zeebe.protocol.record.value.TenantOwned;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A record's JSON behind the interfaces of the protocol: each getter reads the property of its
 * name. The library that does this for brokers is not open source.
 */
final class Records implements InvocationHandler {
  private record Property(String name, JavaType type) {}

  private static final Set<String> NESTED_VALUES = Set.of("commandValue", "recordValue");
  private static final Map<Method, Property> PROPERTIES = new ConcurrentHashMap<>();

  private final JsonNode tree;
  private final String text; // of a whole record; null for its parts
  private final Lifetime lifetime;

  private Records(JsonNode tree, String text, Lifetime lifetime) {
    this.tree = tree;
    this.text = text;
    this.lifetime = lifetime;
  }

  static Record<?> of(JsonNode tree, String text, Lifetime lifetime) {
    return (Record<?>) view(Record.class, new Records(tree, text, lifetime));
  }

  private static Object view(Class<?> type, Records handler) {
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
  }

  private Object part(Class<?> type, JsonNode value) {
    return view(type, new Records(value, null, lifetime));
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    lifetime.check(method.getName());
    return switch (method.getName()) {
      case "toJson", "toString" -> text != null ? text : tree.toString();
      case "copyOf" -> of(tree, text, Lifetime.UNLIMITED);
      case "hashCode" -> tree.hashCode();
      case "equals" -> arguments[0] instanceof Proxy other
          && Proxy.getInvocationHandler(other) instanceof Records that && tree.equals(that.tree);
      default -> read(proxy, method, arguments);
    };
  }

  private Object read(Object proxy, Method method, Object[] arguments) throws Throwable {
    Property property = PROPERTIES.computeIfAbsent(method, Records::propertyOf);
    JsonNode value = tree.path(property.name());
    if (text != null && property.name().equals("value")) {
      return part(mapping().getValueClass(), value);
    }
    if (property.type().hasRawClass(Intent.class)) {
      Object intent =
          mapping() == null ? null : constant(mapping().getIntentClass(), value.asText());
      return intent != null ? intent : Intent.UNKNOWN;
    }
    if (NESTED_VALUES.contains(property.name()) && value.isObject() && mapping() != null) {
      return part(mapping().getValueClass(), value);
    }
    if (value.isMissingNode() && property.name().equals("tenantId")) {
      return TenantOwned.DEFAULT_TENANT_IDENTIFIER;
    }
    if (value.isMissingNode() && method.isDefault()) {
      return InvocationHandler.invokeDefault(proxy, method, arguments);
    }
    return convert(value, property.type());
  }

  /** Of a record, or of the command that a value carries; null if it carries none. */
  private ValueTypeMapping.Mapping<?, ?> mapping() {
    var type = (ValueType) constant(ValueType.class, tree.path("valueType").asText());
    return type != null && ValueTypeMapping.getAcceptedValueTypes().contains(type)
        ? ValueTypeMapping.get(type) : null;
  }

  private static Property propertyOf(Method getter) {
    String name = getter.getName().replaceFirst("^(get|is|has)(?=[A-Z])", "");
    return new Property(Character.toLowerCase(name.charAt(0)) + name.substring(1),
        Json.MAPPER.constructType(getter.getGenericReturnType()));
  }

  /** The first of the names that the enum has, or null. */
  private static Object constant(Class<?> type, String... names) {
    for (String name : names) {
      for (Object each : type.getEnumConstants()) {
        if (((Enum<?>) each).name().equals(name)) {
          return each;
        }
      }
    }
    return null;
  }

  private Object convert(JsonNode value, JavaType type) throws IOException {
    if (type.isCollectionLikeType()) {
      Collection<Object> items =
          type.hasRawClass(Set.class) ? new LinkedHashSet<>() : new ArrayList<>();
      for (JsonNode item : value) {
        items.add(convert(item, type.getContentType()));
      }
      return items;
    }
    if (type.isMapLikeType()) {
      Map<Object, Object> entries = new LinkedHashMap<>();
      for (var entry : value.properties()) {
        entries.put(convert(TextNode.valueOf(entry.getKey()), type.getKeyType()),
            convert(entry.getValue(), type.getContentType()));
      }
      return entries;
    }
    if (type.isInterface()) {
      return value.isNull() ? null : part(type.getRawClass(), value);
    }
    if (type.isEnumType()) {
      return constant(type.getRawClass(), value.asText(), "UNSPECIFIED", "UNKNOWN", "SBE_UNKNOWN");
    }
    return scalar(value, type);
  }

  /** What older records lack is -1 or empty, as a broker reads it. */
  private static Object scalar(JsonNode value, JavaType type) throws IOException {
    return switch (type.getRawClass().getSimpleName()) {
      case "long", "Long" -> value.asLong(-1);
      case "int", "Integer" -> value.asInt(-1);
      case "boolean" -> value.asBoolean();
      case "String" -> value.asText("");
      case "byte[]" -> value.isTextual() ? value.binaryValue() : new byte[0];
      default -> Json.MAPPER.treeToValue(value, type);
    };
  }
}
