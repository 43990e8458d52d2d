package io.trireme.chaostests.nodes;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;

/** The manual's way to read a copy without Trireme. */
record StockRestic(Path archive, Path recoveryKey) {
    /** Restores a copy, as {@code volume list -o json} describes it, and returns its directory. */
    Path restore(JsonNode copy, Path target) throws IOException, InterruptedException {
        JsonNode repository = copy.path("repository");
        String name =
                "%s/%s-%s"
                        .formatted(
                                repository.path("volume").asString(),
                                repository.path("keyId").asString(),
                                repository.path("holder").asString());
        Programs.HOST.output(
                "sh",
                "-ec",
                """
                export RESTIC_PASSWORD=$(printf '%s %s' "$1" "$(cat "$2")" | sha256sum | cut -c-64)
                restic --no-cache --no-lock -r "$0/$1" restore "$3" --target "$4"
                """,
                archive.resolve(repository.path("archive").asString()) + "/volumes",
                name,
                recoveryKey.toString(),
                copy.path("snapshot").asString(),
                target.toString());
        return target.resolve("data");
    }
}
