package waggle.host;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.Selector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** Prints the heading of the stack that Waggle gets between two calls, before and after a read. */
final class AskForStack {
  public static void main(String[] arguments) throws Exception {
    start("idle", Selector.open()::select, "doSelect");
    ask();
    var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    var client = new Socket(server.getInetAddress(), server.getLocalPort());
    start("reader", client.getInputStream()::read, "read0");
    ask();
    server.close();
  }

  /** Returns once the thread is in that method. */
  private static void start(String name, Callable<Integer> work, String method) throws Exception {
    Thread thread = Thread.ofPlatform().name(name).daemon()
        .start(new FutureTask<>(work));
    while (Arrays.stream(thread.getStackTrace()).noneMatch(f -> f.getMethodName().equals(method))) {
      Thread.sleep(1);
    }
  }

  private static void ask() throws Exception {
    Path file = Files.writeString(Path.of(System.getenv("WAGGLE_STACK_FILE")), "\n");
    Waiter.respondIfAsked(null);
    System.out.println(Files.readAllLines(file).get(1));
  }
}
