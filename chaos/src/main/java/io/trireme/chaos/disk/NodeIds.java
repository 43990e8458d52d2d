package io.trireme.chaos.disk;

import java.util.HashMap;
import java.util.Map;

/** The inodes that the kernel refers to. A deleted file's memory is freed when it is forgotten. */
final class NodeIds {
    private final Map<Long, Inode> inodes = new HashMap<>();
    private final Map<Inode, Long> ids = new HashMap<>();
    private final Map<Long, Long> lookups = new HashMap<>();
    private long last;

    /** The root has id 1. */
    NodeIds(Inode root) {
        retain(root);
    }

    Inode inode(long id) {
        return inodes.get(id);
    }

    long retain(Inode inode) {
        long id = ids.computeIfAbsent(inode, _ -> ++last);
        inodes.put(id, inode);
        lookups.merge(id, 1L, Long::sum);
        return id;
    }

    void forget(long id, long count) {
        if (lookups.merge(id, -count, Long::sum) == 0) {
            lookups.remove(id);
            ids.remove(inodes.remove(id));
        }
    }
}
