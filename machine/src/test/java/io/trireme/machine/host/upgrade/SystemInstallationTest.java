package io.trireme.machine.host.upgrade;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.node.linux.Commands;
import io.trireme.operations.upgrade.MachineFacts;
import io.trireme.operations.upgrade.PackageFormat;
import io.trireme.operations.upgrade.TestPackages;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The real dpkg, with its database below a temporary root. */
@Tag("linux")
final class SystemInstallationTest {
    @ParameterizedTest
    @ValueSource(strings = {"hold", "install"})
    void upgradeKeepsTheSelection(String selection, @TempDir Path root) throws Exception {
        Path database = Files.createDirectories(root.resolve("var/lib/dpkg/updates")).getParent();
        Files.writeString(
                root.resolve(".dpkg.cfg"),
                "root=%1$s\nlog=%1$s/log\nforce-not-root\nforce-bad-path\n".formatted(root));
        var commands =
                new Commands(
                        List.of(
                                "env",
                                "HOME=" + root,
                                "DPKG_ROOT=" + root,
                                "DPKG_ADMINDIR=" + database));
        var installation = new SystemInstallation(root, MachineFacts.Layout.DEB, commands);
        var packages = new TestPackages(root);
        installation.install(packages.create(PackageFormat.DEB, "one"), root);
        commands.run(
                List.of("dpkg", "--set-selections"),
                "trireme " + selection + "\n",
                Duration.ofMinutes(1));

        installation.install(packages.create(PackageFormat.DEB, "two"), root);

        assertTrue(
                Files.readAllLines(root.resolve("opt/trireme/lib/build.properties"))
                        .contains("id=two"));
        assertTrue(
                Files.readAllLines(database.resolve("status"))
                        .contains("Status: " + selection + " ok installed"));
    }
}
