package io.trireme.metrics.source;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectIndex;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The source of each node's usage. A Node is parsed once per version. Any thread may call it. */
public final class NodeCatalog {
    public static final GroupResource NODES = new GroupResource("", "nodes");

    private record Parsed(long revision, NodeSource source) {}

    private final ObjectIndex index;
    private final Map<String, Parsed> byName = new ConcurrentHashMap<>();

    public NodeCatalog(ObjectIndex index) {
        this.index = index;
    }

    /** The sources of all nodes. Forgets the nodes that were deleted. */
    public List<NodeSource> list() {
        List<ObjectIndex.Entry> nodes = index.list(NODES, "");
        List<NodeSource> sources = nodes.stream().map(this::source).toList();
        if (byName.size() > nodes.size()) {
            byName.keySet()
                    .retainAll(new HashSet<>(nodes.stream().map(ObjectIndex.Entry::name).toList()));
        }
        return sources;
    }

    NodeSource source(String name) {
        return index.find(NODES, "", name).map(this::source).orElseGet(NodeSource.None::new);
    }

    NodeSource source(ObjectIndex.Entry node) {
        Parsed parsed = byName.get(node.name());
        if (parsed == null || parsed.revision() != node.revision()) {
            parsed =
                    new Parsed(
                            node.revision(),
                            node.findTree().map(NodeSource::of).orElseGet(NodeSource.None::new));
            byName.put(node.name(), parsed);
        }
        return parsed.source();
    }
}
