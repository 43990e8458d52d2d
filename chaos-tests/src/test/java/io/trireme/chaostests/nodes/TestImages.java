package io.trireme.chaostests.nodes;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Images whose only program is {@code /sleep}. Each is written to a directory's {@code app.tar}.
 */
final class TestImages {
    private static final String ARCHITECTURE =
            System.getProperty("os.arch").replace("aarch64", "arm64");

    /** Writes an image as {@code docker save} did before version 25. */
    private static final String DOCKER_ARCHIVE =
            """
            cd "$0" && cp "$(command -v busybox)" sleep && echo "$1" >name && tar cf layer.tar sleep name
            printf '{"os":"linux","architecture":"%s","rootfs":{"type":"layers","diff_ids":["sha256:%.64s"]}}' "$2" "$(sha256sum layer.tar)" >config.json
            printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["layer.tar"]}]' "$1" >manifest.json
            tar cf app.tar manifest.json config.json layer.tar && gzip -1 -k app.tar
            """;

    /** Writes an OCI archive for two platforms, and prints the digest of its index. */
    private static final String OCI_ARCHIVE =
            """
            cd "$0" && mkdir -p blobs/sha256 && cp "$(command -v busybox)" sleep && echo "$1" >name
            blob() {
              cat >"$1" && sum=$(sha256sum "$1" | cut -c-64) && cp "$1" "blobs/sha256/$sum"
              printf '"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%s' "$1" "$sum" "$(wc -c <"$1")"
            }
            head -c 30000000 /dev/urandom >filler
            tar cf layer.tar sleep name filler && layer=$(gzip -1 <layer.tar | blob layer.v1.tar+gzip)
            for arch in 386 "$2"; do
              config=$(printf '{"os":"linux","architecture":"%s","rootfs":{"type":"layers","diff_ids":["sha256:%.64s"]}}' "$arch" "$(sha256sum layer.tar)" | blob config.v1+json)
              manifest=$(printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json","config":{%s},"layers":[{%s}]}' "$config" "$layer" | blob manifest.v1+json)
              entries="$entries${entries:+,}{$manifest,\\"platform\\":{\\"os\\":\\"linux\\",\\"architecture\\":\\"$arch\\"}}"
            done
            index=$(printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.index.v1+json","manifests":[%s]}' "$entries" | blob index.v1+json)
            printf '{"schemaVersion":2,"manifests":[{%s,"annotations":{"org.opencontainers.image.ref.name":"%s"}}]}' "$index" "$1" >index.json
            echo '{"imageLayoutVersion":"1.0.0"}' >oci-layout
            tar cf app.tar oci-layout index.json blobs
            printf 'sha256:%.64s' "$(sha256sum index.v1+json)"
            """;

    private TestImages() {}

    /** Also writes {@code app.tar.gz}, and leaves the archive's files in the directory. */
    static void writeDockerArchive(Path directory, String image)
            throws IOException, InterruptedException {
        Programs.HOST.output(
                "sh", "-ec", DOCKER_ARCHIVE, directory.toString(), image, ARCHITECTURE);
    }

    /** Returns the image's digest. Its layer has 30 MB. */
    static String writeOciArchive(Path directory, String image)
            throws IOException, InterruptedException {
        return Programs.HOST.output(
                "sh", "-ec", OCI_ARCHIVE, directory.toString(), image, ARCHITECTURE);
    }
}
