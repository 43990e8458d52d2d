package io.trireme.node.announce;

import io.trireme.node.announce.Advertisement.Entry;
import io.trireme.node.announce.Advertisement.Kind;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The wire format of advertisements, for one thread. Numbers are big-endian:
 *
 * <pre>
 * "TRA1"  tag:16  length:2  body
 * body = sender:8  sequence:8  (kind:1  size:1  address:size)*
 * </pre>
 *
 * The tag is the first half of the body's HMAC-SHA256.
 */
final class AdvertisementCodec {
    private static final int MAGIC = 0x54524131;
    private static final int TAG_BYTES = 16;
    private static final int HEADER_BYTES = 4 + TAG_BYTES + 2;

    /** That many IPv6 addresses fit into the smallest MTU that IPv6 allows. */
    private static final int ENTRIES_MAX = 64;

    /** A kind is sent as its index. */
    private static final List<Kind> KINDS = List.of(Kind.CLAIM, Kind.HOLD, Kind.RELEASE);

    private static final int SENDERS_MAX = 4096;

    private final Mac mac;

    /** The last sequence number of each sender, the most recent sender last. */
    private final SequencedMap<Long, Long> sequences = new LinkedHashMap<>();

    private long sequence;

    AdvertisementCodec(byte[] key) {
        try {
            mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HmacSHA256", e);
        }
    }

    /** The payloads of as many frames as the entries need. */
    List<byte[]> encode(Advertisement advertisement) {
        var payloads = new ArrayList<byte[]>();
        List<Entry> all = advertisement.entries();
        for (int first = 0; first < all.size(); first += ENTRIES_MAX) {
            var body = ByteBuffer.allocate(16 + 18 * ENTRIES_MAX);
            body.putLong(advertisement.sender()).putLong(++sequence);
            for (Entry entry : all.subList(first, Math.min(all.size(), first + ENTRIES_MAX))) {
                byte[] address = entry.address().getAddress();
                body.put((byte) KINDS.indexOf(entry.kind()))
                        .put((byte) address.length)
                        .put(address);
            }
            body.flip();
            payloads.add(
                    ByteBuffer.allocate(HEADER_BYTES + body.remaining())
                            .putInt(MAGIC)
                            .put(tag(body))
                            .putShort((short) body.remaining())
                            .put(body)
                            .array());
        }
        return payloads;
    }

    /** Empty for a payload that is damaged, has another key, or is not its sender's newest. */
    Optional<Advertisement> decode(ByteBuffer payload) {
        if (payload.remaining() < HEADER_BYTES || payload.getInt() != MAGIC) {
            return Optional.empty();
        }
        byte[] tag = new byte[TAG_BYTES];
        int length = Short.toUnsignedInt(payload.get(tag).getShort());
        if (length < 16 || length > payload.remaining()) {
            return Optional.empty();
        }
        ByteBuffer body = payload.slice(payload.position(), length);
        if (!MessageDigest.isEqual(tag, tag(body))) {
            return Optional.empty();
        }
        long sender = body.getLong();
        return isNewest(sender, body.getLong())
                ? entries(body).map(entries -> new Advertisement(sender, entries))
                : Optional.empty();
    }

    private static Optional<List<Entry>> entries(ByteBuffer body) {
        var entries = new ArrayList<Entry>();
        while (body.remaining() >= 2) {
            int kind = Byte.toUnsignedInt(body.get());
            int size = body.get();
            if (kind >= KINDS.size() || (size != 4 && size != 16) || size > body.remaining()) {
                return Optional.empty();
            }
            entries.add(new Entry(KINDS.get(kind), Frames.address(body, body.position(), size)));
            body.position(body.position() + size);
        }
        return Optional.of(entries);
    }

    private boolean isNewest(long sender, long number) {
        if (number <= sequences.getOrDefault(sender, 0L)) {
            return false;
        }
        sequences.putLast(sender, number);
        if (sequences.size() > SENDERS_MAX) {
            sequences.pollFirstEntry();
        }
        return true;
    }

    private byte[] tag(ByteBuffer body) {
        mac.update(body.duplicate());
        return Arrays.copyOf(mac.doFinal(), TAG_BYTES);
    }
}
