package io.trireme.protection.importing;

import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.Values;
import io.trireme.config.pki.ClusterPki.ClientFiles;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;
import io.trireme.store.etcd.EtcdTls;
import io.trireme.store.etcd.KeyDownload;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** The old cluster's etcd: a snapshot file or a running member. */
interface Source {
    /**
     * @param caveat what the operator should know about this source
     */
    record Read(Revision revision, Optional<String> caveat) {}

    /**
     * Passes on each key, in key order.
     *
     * @param work a directory for temporary files
     */
    Read forEach(Path work, Consumer<KeyValue> action) throws IOException;

    /**
     * @param text a file name, or a URL
     * @param client used for an https URL only
     */
    static Source of(String text, ClientFiles client) {
        if (!text.contains("://")) {
            return new SnapshotFile(Values.path(text));
        }
        Optional<HostPort> address =
                HostPort.parse(text.replaceFirst("^https?://", "").replaceFirst("/$", ""));
        if (address.isEmpty() || !text.matches("https?://[^/,]+/?")) {
            throw new ConfigException(
                    "\"%s\" is not the URL of one etcd member, such as https://127.0.0.1:2379"
                            .formatted(text));
        }
        Optional<EtcdTls> tls =
                Optional.of(client)
                        .filter(_ -> text.startsWith("https"))
                        .map(files ->
                                files.require(
                                        "pass --etcd-cafile, --etcd-certfile and --etcd-keyfile"))
                        .map(files -> new EtcdTls(files.ca(), files.certificate(), files.key()));
        return (_, action) ->
                new Read(
                        KeyDownload.forEach(address.get().socketAddress(), tls, action),
                        Optional.of(
                                "writes to the old cluster after this revision are not imported"));
    }
}
