package waggle.host;

import io.camunda.zeebe.exporter.api.Exporter;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.jar.JarFile;

/** Loads from the JAR first and from the host second, as a broker does. */
final class JarLoader extends URLClassLoader {
  private final TimeRewriter rewriter = new TimeRewriter(this);

  JarLoader(String path) throws IOException {
    super(new URL[] {Path.of(path).toUri().toURL()}, JarLoader.class.getClassLoader());
    new JarFile(path).close(); // or a damaged JAR would only seem to lack the class
  }

  Exporter newExporter(String className) throws ReflectiveOperationException {
    OwnPackages.addThatOf(className);
    Class<?> type = loadClass(className);
    if (!Exporter.class.isAssignableFrom(type)) {
      boolean hasApi = findResource(fileOf(Exporter.class.getName())) != null;
      throw new ClassCastException(hasApi
          ? "the JAR has a copy of the exporter API: give that dependency the scope `provided`"
          : className + " does not implement " + Exporter.class.getName());
    }
    return (Exporter) type.getConstructor().newInstance();
  }

  private static String fileOf(String className) {
    return className.replace('.', '/') + ".class";
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null) {
        return loaded;
      }
      URL file = name.startsWith("java.") ? null : findResource(fileOf(name));
      if (file == null) {
        return getParent().loadClass(name);
      }
      return OwnPackages.have(name) ? defineRewritten(name, file) : findClass(name);
    }
  }

  private Class<?> defineRewritten(String name, URL file) throws ClassNotFoundException {
    try {
      if (!(file.openConnection() instanceof JarURLConnection jar)) {
        return findClass(name);
      }
      try (InputStream in = jar.getInputStream()) {
        byte[] bytes = rewriter.rewrite(in.readAllBytes());
        String packageName = OwnPackages.packageOf(name);
        if (getDefinedPackage(packageName) == null && jar.getManifest() != null) {
          definePackage(packageName, jar.getManifest(), jar.getJarFileURL());
        }
        var source = new CodeSource(jar.getJarFileURL(), jar.getCertificates());
        return defineClass(name, bytes, 0, bytes.length, source);
      }
    } catch (IOException failure) {
      throw new ClassNotFoundException(name, failure);
    }
  }
}
