import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.opensearch.analysis.common.CommonAnalysisPlugin;
import org.opensearch.common.settings.Settings;
import org.opensearch.index.reindex.ReindexPlugin;
import org.opensearch.join.ParentJoinPlugin;
import org.opensearch.node.InternalSettingsPreparer;
import org.opensearch.node.Node;
import org.opensearch.transport.Netty4Plugin;

/** An OpenSearch node that only this machine can reach. Arguments: its folder and its HTTP port. */
public final class SearchNode extends Node {
    private SearchNode(Settings settings) {
        super(InternalSettingsPreparer.prepareEnvironment(settings, Map.of(), null, () -> "local"),
                List.of(Netty4Plugin.class, CommonAnalysisPlugin.class, ReindexPlugin.class,
                        ParentJoinPlugin.class), false);
    }

    public static void main(String[] arguments) throws Exception {
        SearchNode node = new SearchNode(Settings.builder()
                .put("cluster.name", "local")
                .put("path.home", Path.of(arguments[0]).toAbsolutePath())
                .put("network.host", "127.0.0.1")
                .put("http.port", arguments[1])
                .put("transport.port", 0)
                .put("discovery.type", "single-node")
                // Otherwise a disk that is nearly full makes the indices read-only.
                .put("cluster.routing.allocation.disk.threshold_enabled", false)
                .build());
        Runtime.getRuntime().addShutdownHook(new Thread(() -> close(node)));
        node.start();
        Thread.currentThread().join();
    }

    private static void close(Node node) {
        try {
            node.close();
        } catch (java.io.IOException error) {
            error.printStackTrace();
        }
    }
}
