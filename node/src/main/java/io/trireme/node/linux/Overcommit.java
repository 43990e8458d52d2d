package io.trireme.node.linux;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The kernel's overcommit policy. Programs that fork a large heap, such as Redis, rely on the value
 * that Kubernetes' kubelet sets.
 */
public final class Overcommit {
    public static final Path SYSCTL = Path.of("/proc/sys/vm/overcommit_memory");

    private static final Logger log = LoggerFactory.getLogger(Overcommit.class);

    private Overcommit() {}

    /** Replaces the kernel's default. An administrator's choice of the strict policy stays. */
    public static void allow(Path sysctl) {
        try {
            if (Files.readString(sysctl).strip().equals("0")) {
                Files.writeString(sysctl, "1\n");
                log.atInfo().log("vm.overcommit_memory set to 1");
            }
        } catch (IOException e) {
            // Pods run without it, as on a local node, whose /proc/sys is read-only.
            log.atInfo().addKeyValue("cause", e.toString()).log("cannot set vm.overcommit_memory");
        }
    }
}
