package io.trireme.node.kubelet.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.env.ContainerConfigException;
import io.trireme.node.kubelet.pod.Scene;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

class UserNamespacesTest {
    @TempDir Path root;

    private static Pod pod(String uid) {
        Pod pod = Scene.pod("{'hostUsers':false,'containers':[{}]}");
        pod.getMetadata().setUid(uid);
        return pod;
    }

    private static long allocate(UserNamespaces users, String uid) throws IOException {
        users.allocate(pod(uid));
        var config = users.configure(pod(uid), Cri.PodSandboxConfig.getDefaultInstance());
        return Integer.toUnsignedLong(
                config.getLinux()
                        .getSecurityContext()
                        .getNamespaceOptions()
                        .getUsernsOptions()
                        .getUids(0)
                        .getHostId());
    }

    private UserNamespaces withSubordinateIds(String text) throws IOException {
        Files.writeString(root.resolve("subuid"), text);
        Files.writeString(root.resolve("subgid"), text);
        return new UserNamespaces(root, root);
    }

    @Test
    void rangeIsNotGivenTwiceAcrossARestart() throws IOException {
        assertEquals(1L << 30, allocate(new UserNamespaces(root, root), "a"));
        var restarted = new UserNamespaces(root, root);
        restarted.restore(Set.of("a"));

        assertEquals((1L << 30) + 65536, allocate(restarted, "b"));
        assertEquals(1L << 30, allocate(restarted, "a"));
        assertEquals(
                "[{\"hostId\":1073741824}]",
                Files.readString(root.resolve("pods/a/user-namespace.json")));
    }

    @Test
    void rangeOfTheUserKubeletIsUsedUpAndReused() throws IOException {
        var users = withSubordinateIds("ann:100000:65536\r\nkubelet:2147483648:65536 \r\n");
        assertEquals(1L << 31, allocate(users, "a"));
        assertThrows(ContainerConfigException.class, () -> allocate(users, "b"));

        users.release("a");

        assertEquals(1L << 31, allocate(users, "b"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kubelet:0:65536",
                "kubelet:100000:65536",
                "kubelet:4294901760:131072",
                "kubelet:x"
            })
    void unsafeRangeIsRefused(String line) throws IOException {
        var users = withSubordinateIds(line);
        var thrown = assertThrows(ContainerConfigException.class, () -> allocate(users, "a"));
        assertTrue(thrown.getMessage().contains(line), thrown.getMessage());
    }

    @Test
    void containerAndItsMountsShareTheMapping() throws IOException {
        var users = new UserNamespaces(root, root);
        var plain =
                Cri.ContainerConfig.newBuilder()
                        .addMounts(Cri.Mount.newBuilder().setHostPath("/v"))
                        .build();
        assertThrows(ContainerConfigException.class, () -> users.configure(pod("a"), plain));
        users.allocate(pod("a"));

        var config = users.configure(pod("a"), plain);

        var mapping =
                List.of(Cri.IDMapping.newBuilder().setHostId(1 << 30).setLength(65536).build());
        assertEquals(
                mapping,
                config.getLinux()
                        .getSecurityContext()
                        .getNamespaceOptions()
                        .getUsernsOptions()
                        .getGidsList());
        assertEquals(mapping, config.getMounts(0).getUidMappingsList());
        assertEquals(plain, users.configure(Scene.pod("{'containers':[{}]}"), plain));
    }
}
