package io.trireme.node.cri;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.node.cri.v1.Cri;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * containerd's configuration, from its verbose status. With another runtime, all of it is empty.
 */
public record ContainerdConfig(JsonNode json) {
    public static ContainerdConfig parse(String text) {
        return new ContainerdConfig(Json.parse(text.getBytes(UTF_8)));
    }

    Optional<String> findSandboxImage() {
        return json.path("sandboxImage").stringValueOpt();
    }

    boolean isCdiDisabled() {
        return !json.path("enableCDI").asBoolean(true);
    }

    /** Version 2 does not report the directory, so the usual one is assumed. */
    Optional<Path> findRegistryDirectory() {
        return json.path("registry")
                .path("configPath")
                .stringValueOpt()
                .or(() -> Optional.of("/etc/containerd/certs.d"))
                .map(paths -> paths.split(":", 2)[0])
                .filter(first -> !first.isEmpty())
                .map(Path::of);
    }

    /** The driver of the default runtime. */
    Optional<Cri.CgroupDriver> findCgroupDriver() {
        JsonNode containerd = json.path("containerd");
        return containerd
                .path("runtimes")
                .path(containerd.path("defaultRuntimeName").asString(""))
                .path("options")
                .path("SystemdCgroup")
                .booleanValueOpt()
                .map(systemd -> systemd ? Cri.CgroupDriver.SYSTEMD : Cri.CgroupDriver.CGROUPFS);
    }

    /** Version 2.1 has a list in place of the single directory. */
    public List<Path> cniPluginDirectories() {
        JsonNode cni = json.path("cni");
        return Stream.concat(Stream.of(cni.path("binDir")), cni.path("binDirs").valueStream())
                .flatMap(value -> findPath(value).stream())
                .toList();
    }

    public Optional<Path> findCniConfigDirectory() {
        return findPath(json.path("cni").path("confDir"));
    }

    private static Optional<Path> findPath(JsonNode value) {
        return value.stringValueOpt().filter(text -> !text.isEmpty()).map(Path::of);
    }
}
