package io.trireme.node.kubelet.image;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;

import io.trireme.api.text.Sha256;
import io.trireme.node.linux.Commands;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;

/**
 * The two images that every node can run, built from the machine's static busybox so that a cluster
 * needs no registry. The same busybox always gives the same image IDs.
 */
public final class BusyboxImages {
    public static final String BUSYBOX = "localhost/trireme/busybox:1";
    public static final String PAUSE = "localhost/trireme/pause:1";

    /** Process 1 of a pod: {@code wait} reaps the orphans of a shared PID namespace. */
    private static final String PAUSE_SCRIPT =
            "trap 'exit 0' TERM INT; while :; do sleep 2147483647 & wait; done";

    private static final JsonMapper JSON = JsonMapper.builder().build();

    private BusyboxImages() {}

    /**
     * Writes both images into one archive in the format of {@code docker save}.
     *
     * @throws IllegalArgumentException if busybox is not statically linked
     */
    public static void build(Path busybox, Path archive) throws IOException, InterruptedException {
        requireStatic(busybox);
        Path work = Files.createTempDirectory("trireme-images-");
        try {
            build(busybox, archive, work);
        } finally {
            MoreFiles.deleteRecursively(work, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    private static void build(Path busybox, Path archive, Path work)
            throws IOException, InterruptedException {
        Path content = Files.createDirectories(work.resolve("content"));
        Path root = work.resolve("root");
        writeRoot(busybox, root);
        tar(root, content.resolve("layer.tar"));
        String layer = sha256(content.resolve("layer.tar"));

        ObjectNode shell = JSON.createObjectNode();
        shell.putArray("Cmd").add("sh");
        ObjectNode pause = JSON.createObjectNode().put("User", "65535:65535");
        pause.putArray("Entrypoint").add("/bin/sh").add("-c").add(PAUSE_SCRIPT);
        var manifest = JSON.createArrayNode();
        manifest.add(image(BUSYBOX, shell, layer, content.resolve("busybox.json")));
        manifest.add(image(PAUSE, pause, layer, content.resolve("pause.json")));
        Files.writeString(content.resolve("manifest.json"), manifest.toString());
        tar(content, archive);
    }

    private static void writeRoot(Path busybox, Path root)
            throws IOException, InterruptedException {
        for (String name :
                List.of(
                        "", "bin", "etc", "home", "root", "tmp", "usr", "usr/bin", "var",
                        "var/www")) {
            setMode(Files.createDirectories(root.resolve(name)), "rwxr-xr-x");
        }
        Files.setAttribute(root.resolve("tmp"), "unix:mode", 0b1_111_111_111);
        setMode(Files.copy(busybox, root.resolve("bin/busybox")), "rwxr-xr-x");
        for (String applet : new Commands().run(busybox.toString(), "--list").lines().toList()) {
            if (!applet.equals("busybox")) {
                Files.createSymbolicLink(root.resolve("bin").resolve(applet), Path.of("busybox"));
            }
        }
        Files.createSymbolicLink(root.resolve("usr/bin/env"), Path.of("../../bin/busybox"));
        String users =
                "root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/home:/bin/false\n";
        setMode(Files.writeString(root.resolve("etc/passwd"), users), "rw-r--r--");
        setMode(
                Files.writeString(root.resolve("etc/group"), "root:x:0:\nnogroup:x:65534:\n"),
                "rw-r--r--");
    }

    /** The image has no libraries. ldd succeeds only for a dynamically linked program. */
    private static void requireStatic(Path busybox) throws InterruptedException {
        if (new Commands()
                        .execute(List.of("ldd", busybox.toString()), "", Duration.ofMinutes(1))
                        .exitCode()
                == 0) {
            throw new IllegalArgumentException(
                    busybox
                            + " is not statically linked; on Debian: apt-get install busybox-static");
        }
    }

    /** Writes an image's configuration, and returns its entry for the manifest. */
    private static ObjectNode image(String name, ObjectNode process, String layer, Path file)
            throws IOException {
        process.putArray("Env")
                .add("PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
        ObjectNode configuration =
                JSON.createObjectNode()
                        .put("architecture", Manifests.ARCHITECTURE)
                        .put("os", "linux");
        configuration.set("config", process);
        configuration
                .putObject("rootfs")
                .put("type", "layers")
                .putArray("diff_ids")
                .add("sha256:" + layer);
        Files.writeString(file, configuration.toString());
        ObjectNode entry = JSON.createObjectNode().put("Config", file.getFileName().toString());
        entry.putArray("RepoTags").add(name);
        entry.putArray("Layers").add("layer.tar");
        return entry;
    }

    private static void tar(Path directory, Path file) throws InterruptedException {
        new Commands()
                .run(
                        "tar",
                        "--create",
                        "--file=" + file,
                        "--directory=" + directory,
                        "--sort=name",
                        "--mtime=@0",
                        "--owner=0",
                        "--group=0",
                        "--numeric-owner",
                        ".");
    }

    private static void setMode(Path file, String permissions) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    }

    private static String sha256(Path file) throws IOException {
        return Sha256.hex(Files.readAllBytes(file));
    }
}
