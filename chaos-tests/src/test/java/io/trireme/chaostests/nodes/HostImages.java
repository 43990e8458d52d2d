package io.trireme.chaostests.nodes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Archives of container images that are made of this machine's programs, since tests reach no
 * registry.
 */
final class HostImages {
    private HostImages() {}

    static Path traefik(Path directory, String name) throws IOException, InterruptedException {
        Path program = Path.of(AddOns.require("traefik", "conda-forge")).toRealPath();
        return build(
                directory.resolve("traefik"),
                name,
                "\"Entrypoint\": [\"/traefik\"]",
                "cp -L --parents /lib*/ld-linux* . && cp \"$0\" traefik",
                program.toString());
    }

    /**
     * A stand-in for the image of {@code deploy/examples/postgresql.yaml}, with its user and its
     * stop signal.
     */
    static Path postgresql(Path directory) throws IOException, InterruptedException {
        return build(
                directory.resolve("postgresql"),
                "postgres:18",
                "\"Env\": [\"PATH=/bin:/pg\"], \"StopSignal\": \"SIGINT\"",
                """
                cp -a --parents /usr/lib/postgresql /usr/share/postgresql /usr/share/zoneinfo .
                ldd /usr/lib/postgresql/*/bin/* /usr/lib/postgresql/*/lib/amcheck.so | grep -o '\\s/lib\\S*' | sort -u |
                  xargs -I {} cp -L --parents {} .
                ln -s "$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)" pg
                mkdir bin etc && mkdir -m 1777 tmp && cp "$(command -v "$0")" bin/
                for name in sh rm mv; do ln -s busybox bin/$name; done
                echo postgres:x:999:999::/tmp:/bin/sh >etc/passwd
                """,
                "busybox");
    }

    /**
     * @param config the fields of the image's configuration
     * @param fill a script that fills its working directory with the image's files
     */
    private static Path build(
            Path directory, String name, String config, String fill, String argument)
            throws IOException, InterruptedException {
        Path files = Files.createDirectories(directory.resolve("files"));
        String digest =
                Programs.HOST.output(
                        "sh",
                        "-ec",
                        "cd \"$1\"\n"
                                + fill
                                + "\nchmod -R a+rX . && tar -cf ../layer.tar . && sha256sum <../layer.tar",
                        argument,
                        files.toString());
        Files.writeString(
                directory.resolve("config.json"),
                """
                {"os": "linux", "architecture": "%s", "config": {%s},
                 "rootfs": {"type": "layers", "diff_ids": ["sha256:%s"]}}\
                """
                        .formatted(
                                System.getProperty("os.arch").replace("aarch64", "arm64"),
                                config,
                                digest.split(" ", 2)[0]));
        Files.writeString(
                directory.resolve("manifest.json"),
                "[{\"Config\": \"config.json\", \"RepoTags\": [\"%s\"], \"Layers\": [\"layer.tar\"]}]"
                        .formatted(name));
        Path image = directory.resolve(directory.getFileName() + ".tar");
        Programs.HOST.output(
                "tar",
                "-cf",
                image.toString(),
                "-C",
                directory.toString(),
                "manifest.json",
                "config.json",
                "layer.tar");
        return image;
    }

    /** Puts an archive where a machine's agent imports it. */
    static void provide(SystemdMachines machines, String machine, Path image) throws IOException {
        Path images = Files.createDirectories(machines.file(machine, "/var/lib/trireme-images"));
        Files.createLink(images.resolve(image.getFileName()), image);
    }
}
