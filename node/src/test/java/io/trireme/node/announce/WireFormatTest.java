package io.trireme.node.announce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.node.announce.Advertisement.Entry;
import io.trireme.node.announce.Advertisement.Kind;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

final class WireFormatTest {
    private static final byte[] KEY = new byte[32];
    private static final InetAddress IPV4 = InetAddress.ofLiteral("192.0.2.7");
    private static final InetAddress IPV6 = InetAddress.ofLiteral("2001:db8::7");
    private static final Advertisement MESSAGE =
            new Advertisement(
                    5, List.of(new Entry(Kind.HOLD, IPV4), new Entry(Kind.RELEASE, IPV6)));

    /** Agents of different versions share a segment, so these bytes must stay readable. */
    @Test
    void advertisementKeepsItsFormatAndSurvivesPadding() {
        byte[] payload = new AdvertisementCodec(KEY).encode(MESSAGE).getFirst();

        assertEquals(
                "54524131dce8ee5d1e6c5055239c77e339d6ad760028"
                        + "00000000000000050000000000000001"
                        + "0104c0000207"
                        + "021020010db8000000000000000000000007",
                HexFormat.of().formatHex(payload));
        assertEquals(
                Optional.of(MESSAGE),
                decode(new AdvertisementCodec(KEY), Arrays.copyOf(payload, payload.length + 9)));
    }

    @Test
    void repeatedOlderAndForeignAdvertisementsAreIgnored() {
        var sender = new AdvertisementCodec(KEY);
        byte[] older = sender.encode(MESSAGE).getFirst();
        byte[] newer = sender.encode(MESSAGE).getFirst();
        var receiver = new AdvertisementCodec(KEY);

        assertEquals(Optional.of(MESSAGE), decode(receiver, newer));
        assertEquals(Optional.empty(), decode(receiver, newer));
        assertEquals(Optional.empty(), decode(receiver, older));
        assertEquals(Optional.empty(), decode(new AdvertisementCodec(new byte[] {1}), newer));
    }

    @Test
    void truncatedOrChangedAdvertisementIsIgnored() {
        byte[] payload = new AdvertisementCodec(KEY).encode(MESSAGE).getFirst();
        var receiver = new AdvertisementCodec(KEY);
        for (int i = 0; i < payload.length; i++) {
            byte[] changed = payload.clone();
            changed[i] ^= 1;
            assertEquals(Optional.empty(), decode(receiver, changed));
            assertEquals(Optional.empty(), decode(receiver, Arrays.copyOf(payload, i)));
        }
    }

    @Test
    void manyAddressesAreSplitIntoSmallFrames() {
        var entries =
                IntStream.range(0, 150)
                        .mapToObj(
                                i -> new Entry(Kind.HOLD, InetAddress.ofLiteral("2001:db8::" + i)))
                        .toList();
        List<byte[]> payloads = new AdvertisementCodec(KEY).encode(new Advertisement(1, entries));
        var receiver = new AdvertisementCodec(KEY);

        assertTrue(payloads.stream().allMatch(payload -> payload.length <= 1280));
        assertEquals(
                entries,
                payloads.stream()
                        .flatMap(payload ->
                                decode(receiver, payload).orElseThrow().entries().stream())
                        .toList());
    }

    @Test
    void probeIsAQuestionAndAnAnnouncementIsNot() {
        var asker = new Frames(1);
        var holder = new Frames(2);
        for (InetAddress address : List.of(IPV4, IPV6)) {
            var question =
                    (Frames.Question)
                            holder.parse(ByteBuffer.wrap(asker.probe(address))).orElseThrow();
            var answer = Optional.of(new Frames.Answer(address, 2));

            assertEquals(answer, asker.parse(ByteBuffer.wrap(holder.answer(question))));
            assertEquals(answer, asker.parse(ByteBuffer.wrap(holder.announcement(address))));
            assertEquals(Optional.empty(), asker.parse(ByteBuffer.wrap(asker.probe(address))));
        }
    }

    @Test
    void damagedQuestionIsIgnoredOrAnsweredToItsSender() {
        var random = new Random(1);
        var holder = new Frames(2);
        for (int i = 0; i < 20_000; i++) {
            byte[] frame = new Frames(1).probe(i % 2 == 0 ? IPV4 : IPV6);
            frame[random.nextInt(frame.length)] = (byte) random.nextInt(256);
            int size = random.nextBoolean() ? frame.length : random.nextInt(frame.length);
            if (holder.parse(ByteBuffer.wrap(frame, 0, size)).orElse(null)
                    instanceof Frames.Question question) {
                assertEquals(
                        Optional.of(new Frames.Answer(question.target(), 2)),
                        new Frames(1).parse(ByteBuffer.wrap(holder.answer(question))));
            }
        }
    }

    private static Optional<Advertisement> decode(AdvertisementCodec codec, byte[] payload) {
        return codec.decode(ByteBuffer.wrap(payload));
    }
}
