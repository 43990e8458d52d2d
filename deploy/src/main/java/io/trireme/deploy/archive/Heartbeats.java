package io.trireme.deploy.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.WatchEvent;

import java.util.regex.Pattern;

/** The writes that only show that their writer lives. The archive leaves them out. */
final class Heartbeats {
    private static final Bytes LEASES = Bytes.utf8("/registry/coordination.k8s.io/leases/");

    /** The keys by which API servers announce themselves. */
    private static final Bytes SERVERS = Bytes.utf8("/trireme/master");

    private static final Pattern RENEWED =
            Pattern.compile("\"(renewTime|time|resourceVersion)\":\"[^\"]*\"");

    private Heartbeats() {}

    static boolean isHeartbeat(WatchEvent event) {
        return event instanceof WatchEvent.Put(var entry, var previous)
                && canBeat(entry.key())
                && previous.isPresent()
                && lasting(entry).equals(lasting(previous.get()));
    }

    /** An entry without the parts that a heartbeat changes. */
    static KeyValue lasting(KeyValue entry) {
        if (!canBeat(entry.key())) {
            return entry;
        }
        String text = new String(entry.value().array(), ISO_8859_1);
        Bytes value = Bytes.utf8(RENEWED.matcher(text).replaceAll(""));
        return new KeyValue(entry.key(), value, entry.created(), entry.created(), 1, entry.lease());
    }

    private static boolean canBeat(Bytes key) {
        return key.startsWith(LEASES) || key.startsWith(SERVERS);
    }
}
