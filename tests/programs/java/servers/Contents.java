import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** Tells over HTTP what a server holds, so that a scenario's `contents` need not start a JVM. */
interface Contents {
  String of(String name) throws Exception;

  /** Says "ready", and ends the JVM when standard input ends. */
  static void serve(int port, Contents contents) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
    server.createContext("/", exchange -> {
      try (exchange) {
        String lines = contents.of(exchange.getRequestURI().getPath().substring(1));
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(lines.getBytes(StandardCharsets.UTF_8));
      } catch (Exception failure) {
        failure.printStackTrace();
      }
    });
    server.start();
    System.out.println("ready");
    System.in.readAllBytes();
    Runtime.getRuntime().halt(0);
  }
}
