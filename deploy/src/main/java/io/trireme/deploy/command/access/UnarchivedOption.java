package io.trireme.deploy.command.access;

import io.trireme.config.pki.OffSiteKeyUpload;

import picocli.CommandLine.Option;

import java.util.Map;

/** The option of every rotation that first archives its new keys. */
final class UnarchivedOption {
    @Option(
            names = "--" + OffSiteKeyUpload.ALLOW_UNARCHIVED,
            description =
                    "use the new keys without waiting for the off-site archive, as when the bucket is down")
    private boolean allowed;

    Map<String, String> parameters() {
        return allowed ? Map.of(OffSiteKeyUpload.ALLOW_UNARCHIVED, "true") : Map.of();
    }

    String query() {
        return allowed ? "?" + OffSiteKeyUpload.ALLOW_UNARCHIVED + "=true" : "";
    }
}
