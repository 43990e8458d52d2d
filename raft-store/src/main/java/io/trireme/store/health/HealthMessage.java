package io.trireme.store.health;

import io.trireme.store.Bytes;
import io.trireme.store.core.ByteReader;
import io.trireme.store.core.ByteWriter;
import io.trireme.store.health.HealthReport.Link;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The request and the response of a probe. A reader ignores unknown signals and trailing bytes, so
 * that later builds can add both.
 *
 * @param reports the sender's own, and those that it got directly from other members
 */
public record HealthMessage(String cluster, String sender, List<HealthReport> reports) {
    /** Larger than an Ethernet frame, so that a link that drops large packets fails the probe. */
    static final int BYTES_MIN = 2_048;

    private static final EnumNames<Signal> SIGNALS = new EnumNames<>(Signal.class);
    private static final EnumNames<Symptom.Kind> KINDS = new EnumNames<>(Symptom.Kind.class);

    /** An enum's names as bytes. They are encoded once, because each probe has dozens of them. */
    private static final class EnumNames<E extends Enum<E>> {
        private final Map<E, Bytes> names;
        private final Map<Bytes, E> values = new HashMap<>();

        EnumNames(Class<E> type) {
            names = new EnumMap<>(type);
            for (E value : type.getEnumConstants()) {
                names.put(value, Bytes.utf8(value.name()));
                values.put(names.get(value), value);
            }
        }

        Bytes of(E value) {
            return names.get(value);
        }

        Optional<E> read(ByteReader in) {
            return Optional.ofNullable(values.get(in.readBytes()));
        }
    }

    public byte[] encode() {
        var out = new ByteWriter(BYTES_MIN);
        out.writeBytes(Bytes.utf8(cluster)).writeBytes(Bytes.utf8(sender));
        out.writeSize(reports.size());
        reports.forEach(report -> write(out, report));
        return out.padTo(BYTES_MIN).toBytes().array();
    }

    private static void write(ByteWriter out, HealthReport report) {
        out.writeBytes(Bytes.utf8(report.member()));
        out.writeLong(report.ageMillis()).writeLong(report.committed());
        out.writeSize(report.delays().size());
        for (var delay : report.delays().entrySet()) {
            out.writeBytes(SIGNALS.of(delay.getKey())).writeLong(delay.getValue());
        }
        out.writeSize(report.links().size());
        for (var link : report.links().entrySet()) {
            out.writeBytes(Bytes.utf8(link.getKey()));
            out.writeLong(link.getValue().silenceMillis());
            out.writeLong(link.getValue().roundTripMillis());
        }
        out.writeBytes(report.symptom().map(one -> KINDS.of(one.kind())).orElse(Bytes.EMPTY));
        out.writeBytes(Bytes.utf8(report.symptom().map(Symptom::cause).orElse("")));
        out.writeByte(report.yields() ? 1 : 0);
    }

    public static HealthMessage decode(byte[] bytes) {
        var in = new ByteReader(Bytes.wrap(bytes));
        String cluster = in.readBytes().toUtf8();
        String sender = in.readBytes().toUtf8();
        List<HealthReport> reports = new ArrayList<>();
        for (int left = in.readCount(); left > 0; left--) {
            reports.add(read(in));
        }
        return new HealthMessage(cluster, sender, reports);
    }

    private static HealthReport read(ByteReader in) {
        String member = in.readBytes().toUtf8();
        long age = in.readLong();
        long committed = in.readLong();
        Map<Signal, Long> delays = new EnumMap<>(Signal.class);
        for (int left = in.readCount(); left > 0; left--) {
            Optional<Signal> signal = SIGNALS.read(in);
            long millis = in.readLong();
            signal.ifPresent(known -> delays.put(known, millis));
        }
        Map<String, Link> links = new TreeMap<>();
        for (int left = in.readCount(); left > 0; left--) {
            links.put(in.readBytes().toUtf8(), new Link(in.readLong(), in.readLong()));
        }
        Optional<Symptom.Kind> kind = KINDS.read(in);
        String cause = in.readBytes().toUtf8();
        Optional<Symptom> symptom = kind.map(known -> new Symptom(known, cause));
        return new HealthReport(member, age, committed, delays, links, symptom, in.readByte() != 0);
    }
}
