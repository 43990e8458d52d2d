package io.trireme.node.kubelet.fence;

import io.trireme.common.io.Durable;
import io.trireme.common.text.TextFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The uids of the pods that the Lease may declare, one a line. After a reboot it keeps such a pod
 * fenced, even if the agent finds a version of it without the annotation.
 */
record FencedPodsFile(Path path) {
    SortedSet<String> read() throws IOException {
        var uids = new TreeSet<String>();
        if (Files.exists(path)) {
            for (String line : TextFiles.read(path).lines().toList()) {
                String uid = line.strip();
                if (!uid.matches("[-\\w]*")) {
                    throw new IOException(path + " has a line that is not a pod's uid: " + uid);
                }
                uids.add(uid);
            }
        }
        uids.remove("");
        return uids;
    }

    void write(Set<String> uids) throws IOException {
        Durable.createDirectories(path.getParent());
        Durable.write(path, uids.stream().map(uid -> uid + "\n").collect(Collectors.joining()));
    }
}
