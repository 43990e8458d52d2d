package io.trireme.operations.upgrade;

import io.trireme.config.RunningBuild;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The facts about a machine that a plan needs. A server serves its own, and an agent keeps them in
 * an annotation of its Node. They only inform the plan: the machine checks again before it acts.
 *
 * @param build the id of the build that is installed and runs; empty if there is no such one
 * @param freeMib rounded down and capped, so that it rarely changes
 */
public record MachineFacts(
        Layout layout, String architecture, String build, boolean optedOut, long freeMib) {
    public static final String OPT_OUT = "etc/trireme/no-remote-upgrade";

    static final String ANNOTATION = "trireme.io/installation";

    /** Masking it rules out all operations. */
    private static final String RUNNER_UNIT = "etc/systemd/system/trireme-operation.path";

    private static final long FREE_MIB_MAX = 8192;
    private static final long FREE_MIB_STEP = 128;

    /** The way in which Trireme was installed. */
    public enum Layout {
        DEB,
        RPM,
        /** A tarball to which {@code /opt/trireme} links. */
        TARBALL,
        LOCAL_CLUSTER,
        /** A checkout, or a tarball without the link. */
        OTHER;

        /** A local cluster only unpacks a package, so it takes all kinds. */
        public boolean takes(PackageFormat format) {
            return this == LOCAL_CLUSTER || name().equals(format.name());
        }

        /**
         * @param root {@code /}, except in tests
         * @param home the installation that runs
         */
        public static Layout of(Path root, Path home) throws IOException {
            Path standard = root.resolve("opt/trireme");
            if (!Files.exists(standard.resolve("bin/trireme"))
                    || !Files.isSameFile(standard, home)) {
                return OTHER;
            }
            if (Files.isSymbolicLink(standard)) {
                return TARBALL;
            }
            if (!Files.exists(standard.resolve("builds/current"))) {
                return OTHER;
            }
            return Files.exists(root.resolve("var/lib/dpkg/info/trireme.list")) ? DEB : RPM;
        }
    }

    /**
     * The facts of this process's machine.
     *
     * @param data its data directory
     */
    static MachineFacts read(Path data) throws IOException {
        long free = data.toFile().getUsableSpace();
        if (System.getenv("TRIREME_LOCAL_CLUSTER") != null) {
            return new MachineFacts(
                    Layout.LOCAL_CLUSTER, Build.ownArchitecture(), "", false, round(free));
        }
        Path root = Path.of("/");
        Path home = Path.of(System.getProperty("trireme.home", "."));
        var build = RunningBuild.read();
        return new MachineFacts(
                Layout.of(root, home),
                Build.ownArchitecture(),
                build.running().equals(build.installed()) ? build.running() : "",
                Files.exists(root.resolve(OPT_OUT)) || isMasked(root.resolve(RUNNER_UNIT)),
                round(Math.min(free, home.toFile().getUsableSpace())));
    }

    private static boolean isMasked(Path unit) {
        return Files.exists(unit) && !Files.isRegularFile(unit);
    }

    private static long round(long bytes) {
        return Math.min(FREE_MIB_MAX, (bytes >> 20) / FREE_MIB_STEP * FREE_MIB_STEP);
    }

    /** Empty if the agent has published none, or none that this build can read. */
    static Optional<MachineFacts> find(JsonNode node) {
        try {
            return Optional.ofNullable(
                    JsonMapper.shared()
                            .readerFor(MachineFacts.class)
                            .with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                            .readValue(
                                    node.at("/metadata/annotations")
                                            .path(ANNOTATION)
                                            .asString("null")));
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    /** A server's facts, given those of the agent on its machine, which may run another build. */
    MachineFacts beside(Optional<MachineFacts> agent) {
        return agent.filter(one -> one.build.equals(build)).isPresent()
                ? this
                : new MachineFacts(layout, architecture, "", optedOut, freeMib);
    }

    Optional<PackageInfo> findPackage(List<PackageInfo> packages) {
        return packages.stream()
                .filter(one ->
                        architecture.equals(one.build().architecture())
                                && layout.takes(one.format()))
                .findFirst();
    }

    /**
     * Why this machine can take none of the packages, as the rest of a sentence about the machine.
     *
     * @param server whether it also keeps the other machines' packages
     */
    Optional<String> findMismatch(List<PackageInfo> packages, boolean server) {
        if (layout == Layout.OTHER) {
            return Optional.of(
                    "runs neither a .deb, an .rpm nor a tarball to which /opt/trireme links");
        }
        Optional<PackageInfo> own = findPackage(packages);
        if (own.isEmpty()) {
            return Optional.of(
                    "needs %s for %s"
                            .formatted(
                                    layout == Layout.LOCAL_CLUSTER
                                            ? "a package"
                                            : PackageFormat.valueOf(layout.name()).noun(),
                                    architecture));
        }
        long ownBytes = own.get().bytes();
        long otherBytes =
                server ? packages.stream().mapToLong(PackageInfo::bytes).sum() - ownBytes : 0;
        long needed = PackageInfo.neededMib(ownBytes) + Math.ceilDiv(otherBytes, 1 << 20);
        return freeMib < needed
                ? Optional.of(
                        "has less than the %d MiB of free disk space that it needs"
                                .formatted(needed))
                : Optional.empty();
    }
}
