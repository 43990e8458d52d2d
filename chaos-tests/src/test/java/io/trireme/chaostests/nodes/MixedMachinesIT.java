package io.trireme.chaostests.nodes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterables;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Three servers under systemd: one from the rpm, one from the tarball, and one from the arm64
 * tarball under qemu-user. {@code -Dmixed.packages} names a directory with these packages in {@code
 * new}, and earlier ones for amd64 in {@code old}. Each test builds on the one before.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 40, unit = TimeUnit.MINUTES)
@Tag("arm64")
@Tag("root")
final class MixedMachinesIT {
    private static final String RPM = "machine-1";
    private static final String TARBALL = "machine-2";
    private static final String ARM = "machine-3";
    private static final Duration LIMIT = Duration.ofMinutes(30);
    private static final String OPTIONS = " --timeout=20m --set=backup-interval=0";
    private static final String APPLY =
            "trireme upgrade apply --yes --allow-downtime --rollback-after=5m /root/new.rpm /root/new.tar.gz";

    /** An empty rpm stands for what apt has installed. As on RHEL 10, none has the CNI plugins. */
    private static final String INSTALL_RPM =
            """
            mkdir -p /etc/rpm && echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros
            cat >/root/system.spec <<END
            Name: system
            Version: 1
            Release: 1
            Summary: The programs of Debian
            License: various
            Provides: /bin/sh bash glibc libstdc++ shadow-utils tar cpio containerd nftables conntrack-tools iproute
            %description
            %files
            END
            rpmbuild -bb --quiet /root/system.spec
            rpm --install /root/rpmbuild/RPMS/*/system-*.rpm /root/old.rpm\
            """;

    private static final String INSTALL_TARBALL =
            """
            tar -xzf /root/first.tar.gz -C /opt && ln -s /opt/trireme-*-linux-* /opt/trireme
            ln -s /opt/trireme/bin/trireme /usr/local/bin/\
            """;

    /** The installed build, and each other build that a service runs. */
    private static final String BUILDS =
            """
            for pid in $(systemctl show -P MainPID trireme-server trireme-agent | grep -vx 0); do
              sed -n 's,.* \\(/opt/.*\\)/runtime/lib/server/libjvm.so,\\1/lib/build.properties,p' /proc/$pid/maps
            done | xargs -r grep -h ^id= /opt/trireme/lib/build.properties | sort -u\
            """;

    /** Calls and G1's barriers are slow under emulation, and a slow server never becomes ready. */
    private static final String EMULATED_JAVA =
            "-XX:TieredStopAtLevel=1 -XX:-UseG1GC -XX:+UseSerialGC -XX:C1MaxInlineLevel=9 -XX:C1MaxInlineSize=35";

    private static SystemdMachines machines;
    private static String join;

    @BeforeAll
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    static void startTheAmd64Servers() throws Exception {
        assertNotNull(System.getProperty("mixed.packages"), "run `.ci/nightly arm64`");
        Path debian = Path.of(System.getProperty("mixed.root"));
        if (Files.notExists(debian)) {
            Programs.HOST.output(
                    SystemdMachines.SCRIPTS + "/systemd-root.sh",
                    debian.toString(),
                    "qemu-user,rpm,cpio");
        }
        machines = SystemdMachines.open();
        SystemdInstallIT.atOnce(SystemdMachines.NAMES, machine -> machines.create(machine, debian));
        Files.copy(find("old", "*amd64.rpm"), machines.file(RPM, "/root/old.rpm"));
        Files.copy(find("old", "*amd64.tar.gz"), machines.file(TARBALL, "/root/first.tar.gz"));
        Files.copy(find("new", "*amd64.rpm"), machines.file(RPM, "/root/new.rpm"));
        Files.copy(find("new", "*amd64.tar.gz"), machines.file(RPM, "/root/new.tar.gz"));
        SystemdInstallIT.atOnce(List.of(RPM, TARBALL), MixedMachinesIT::installNode);
        join =
                succeed(RPM, "trireme init" + OPTIONS + InstallIT.NO_EVICTION)
                                .lines()
                                .map(String::strip)
                                .filter(line -> line.startsWith("trireme join "))
                                .findFirst()
                                .orElseThrow()
                        + OPTIONS;
        succeed(TARBALL, join + InstallIT.NO_EVICTION);
        succeed(RPM, "kubectl create secret generic amd64 --from-literal=by=amd64");
    }

    private static void installNode(String machine) throws Exception {
        succeed(
                machine,
                "DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends containerd runc containernetworking-plugins nftables conntrack iproute2 busybox-static >/dev/null");
        Files.writeString(
                machines.file(machine, "/etc/containerd/config.toml"), SystemdInstallIT.CONTAINERD);
        succeed(machine, "systemctl restart containerd");
        succeed(machine, machine.equals(RPM) ? INSTALL_RPM : INSTALL_TARBALL);
    }

    @AfterAll
    static void powerOff() throws Exception {
        if (machines != null) {
            try (var running = machines) {
                running.copyJournals(Path.of("target", "systemd-logs", "mixed"));
            }
        }
    }

    @Test
    @Order(1)
    void rpmAndTarballAreUpgradedTogether() throws Exception {
        String id =
                succeed(
                        RPM,
                        "tar -xOf /root/new.tar.gz --wildcards '*/lib/build.properties' | grep ^id=");
        assertNotEquals(id, succeed(RPM, BUILDS));

        succeed(RPM, APPLY);

        assertEquals(id, succeed(RPM, BUILDS));
        assertEquals(id, succeed(RPM, "rpm --verify trireme; rpm -q --qf 'id=%{RELEASE}' trireme"));
        assertEquals(id, succeed(TARBALL, BUILDS));
    }

    @Test
    @Order(2)
    void arm64ServerJoinsWithItsNativeLibraries() throws Exception {
        String libraries = System.getProperty("arm64.root") + "/usr/lib/";
        Programs.HOST.output(
                "cp",
                "-a",
                libraries + "aarch64-linux-gnu",
                libraries + "ld-linux-aarch64.so.1",
                machines.file(ARM, "/usr/lib").toString());
        Files.copy(find("new", "*arm64.tar.gz"), machines.file(ARM, "/root/first.tar.gz"));
        Files.copy(
                SystemdMachines.SCRIPTS.resolve("emulate-arm64.sh"),
                machines.file(ARM, "/root/emulate-arm64.sh"));
        succeed(ARM, INSTALL_TARBALL + "; bash /root/emulate-arm64.sh /opt/trireme/runtime");
        succeed(ARM, "systemctl set-environment 'TRIREME_JAVA_OPTIONS=" + EMULATED_JAVA + "'");

        succeed(ARM, join + " --no-agent");

        // Netty falls back to the JDK's code if a library does not load.
        String loaded =
                succeed(
                        ARM,
                        "grep -o '[^/]*[.]so' /proc/$(systemctl show -P MainPID trireme-server)/maps | sort -u");
        for (String library :
                List.of(
                        "librocksdbjni",
                        "libnetty_tcnative_linux_aarch_64",
                        "libnetty_transport_native_epoll_aarch_64")) {
            assertTrue(loaded.contains(library), () -> library + " is not among " + loaded);
        }
        assertTrue(eventually(ARM, "kubectl get --raw /version").contains("linux/arm64"));
    }

    @Test
    @Order(3)
    void architecturesReadEachOthersSecrets() {
        // Each machine's kubeconfig names its own server.
        eventually(
                ARM,
                "kubectl get secret arm64 || kubectl create secret generic arm64 --from-literal=by=arm64");

        for (String machine : SystemdMachines.NAMES) {
            assertEquals(
                    "amd64 arm64",
                    eventually(
                            machine,
                            "kubectl get secrets -o go-template='{{range .items}}{{base64decode .data.by}} {{end}}'"));
        }
    }

    @Test
    @Order(4)
    void upgradeNeedsThePackageOfEachArchitecture() throws Exception {
        Files.copy(find("new", "*arm64.tar.gz"), machines.file(RPM, "/root/arm64.tar.gz"));

        var result = machines.type(RPM, APPLY);

        assertEquals(78, result.exit(), result::describe);
        assertTrue(result.err().contains(ARM + " needs a tarball for arm64"), result::describe);
        assertFalse(Files.exists(machines.file(ARM, "/var/lib/trireme/packages")));
        String plan = succeed(RPM, APPLY + " /root/arm64.tar.gz");
        assertTrue(plan.contains("Nothing to do"), plan);
    }

    private static Path find(String set, String glob) throws IOException {
        try (var files =
                Files.newDirectoryStream(
                        Path.of(System.getProperty("mixed.packages"), set), glob)) {
            return Iterables.getOnlyElement(files);
        }
    }

    /** The emulated server is so slow that its first request of each kind may time out. */
    private static String eventually(String machine, String commandLine) {
        return await().atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofSeconds(2))
                .ignoreExceptionsInstanceOf(AssertionError.class)
                .until(() -> succeed(machine, commandLine), _ -> true);
    }

    private static String succeed(String machine, String commandLine) throws Exception {
        try (var command = machines.start(machine, commandLine)) {
            var result = command.await(LIMIT);
            System.out.println(result.describe());
            return result.requireSuccess().out().strip();
        }
    }
}
