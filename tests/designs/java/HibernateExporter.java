package example;

import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.protocol.record.ValueType;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Version;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.UUID;
import org.flywaydb.core.Flyway;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.CreationTimestamp;
import org.hibernate.boot.model.naming.CamelCaseToUnderscoresNamingStrategy;
import org.hibernate.cfg.Configuration;
import org.hibernate.exception.SQLGrammarException;

/** Instances and their activity log as entities with generated IDs. Flyway creates the schema. */
public class HibernateExporter extends SqlExporter {
  private static SessionFactory factory;
  private boolean isMigrated;

  @Entity(name = "ProcessInstance")
  static class ProcessInstance {
    @Id @GeneratedValue(strategy = GenerationType.IDENTITY) Long id;
    @Version int lockVersion;
    @CreationTimestamp Instant createdAt;
    long instanceKey;
    String bpmnProcessId;
    String status = "RUNNING";
    OffsetDateTime endedAt;
  }

  @Entity(name = "ActivityLog")
  static class ActivityLog {
    @Id @GeneratedValue UUID id;
    @ManyToOne ProcessInstance instance;
    int partitionId;
    long logPosition;
    String elementId;
    String transition;
    OffsetDateTime occurredAt;
  }

  @Override
  public void configure(Context context) {
    super.configure(context);
    context.setFilter(new EventFilter(ValueType.PROCESS_INSTANCE));
  }

  @Override
  boolean wants(Event event) {
    return event.startsOrEndsElement();
  }

  /** In a race with another leader, a unique constraint fails the batch, which is then retried. */
  @Override
  void write(List<Event> events) throws SQLException {
    if (!isMigrated) {
      Flyway.configure(getClass().getClassLoader()).dataSource(dataSource()).load().migrate();
      isMigrated = true;
    }
    try (Session session = factory().withOptions().connection(connection).openSession()) {
      var transaction = session.beginTransaction();
      List<Long> stored = session.createSelectionQuery("select logPosition from ActivityLog"
              + " where partitionId = ?1 and logPosition between ?2 and ?3", Long.class)
          .setParameter(1, context.getPartitionId())
          .setParameter(2, events.getFirst().position())
          .setParameter(3, events.getLast().position())
          .list();
      var instances = new HashMap<Long, ProcessInstance>();
      for (Event event : events) {
        if (!stored.contains(event.position())) {
          log(session, event, instances.computeIfAbsent(
              event.number("processInstanceKey"), key -> findOrCreate(session, key, event)));
        }
      }
      transaction.commit();
    } catch (SQLGrammarException failure) {
      isMigrated = false; // a promoted replica may lack the tables
      throw failure;
    }
  }

  private static ProcessInstance findOrCreate(Session session, long key, Event event) {
    ProcessInstance instance = session
        .createSelectionQuery("from ProcessInstance where instanceKey = ?1", ProcessInstance.class)
        .setParameter(1, key)
        .uniqueResult();
    if (instance == null) {
      instance = new ProcessInstance();
      instance.instanceKey = key;
      instance.bpmnProcessId = event.text("bpmnProcessId");
      session.persist(instance);
    }
    return instance;
  }

  private static void log(Session session, Event event, ProcessInstance instance) {
    var entry = new ActivityLog();
    entry.instance = instance;
    entry.partitionId = event.partition();
    entry.logPosition = event.position();
    entry.elementId = event.text("elementId");
    entry.transition = event.intent().replace("ELEMENT_", "");
    entry.occurredAt = event.time();
    session.persist(entry);
    if (event.isAboutProcess() && !entry.transition.equals("ACTIVATED")) {
      instance.status = entry.transition;
      instance.endedAt = event.time();
    }
  }

  /** It is slow to build and holds no connections, so all partitions share it. */
  private static synchronized SessionFactory factory() {
    if (factory == null) {
      factory = new Configuration()
          .addAnnotatedClass(ProcessInstance.class)
          .addAnnotatedClass(ActivityLog.class)
          .setPhysicalNamingStrategy(new CamelCaseToUnderscoresNamingStrategy())
          .setProperty("hibernate.dialect", "org.hibernate.dialect.PostgreSQLDialect")
          .setProperty("hibernate.boot.allow_jdbc_metadata_access", "false")
          .setProperty("hibernate.jdbc.batch_size", "50")
          .buildSessionFactory();
    }
    return factory;
  }
}
