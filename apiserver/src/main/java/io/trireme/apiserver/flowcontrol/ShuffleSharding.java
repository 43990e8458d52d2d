package io.trireme.apiserver.flowcontrol;

import java.util.SplittableRandom;

/** Deals each flow a fixed hand of queues, so that two flows rarely share all of theirs. */
final class ShuffleSharding {
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private ShuffleSharding() {}

    static long hash(String schema, String flow) {
        return hash(hash(FNV_OFFSET, schema) * FNV_PRIME, flow);
    }

    private static long hash(long seed, String text) {
        long hash = seed;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * FNV_PRIME;
        }
        return hash;
    }

    /** Distinct queue indexes, by Floyd's sampling algorithm. */
    static int[] deal(long flowHash, int queues, int handSize) {
        var random = new SplittableRandom(flowHash);
        int[] hand = new int[handSize];
        for (int dealt = 0; dealt < handSize; dealt++) {
            int highest = queues - handSize + dealt;
            int card = random.nextInt(highest + 1);
            hand[dealt] = card;
            for (int i = 0; i < dealt; i++) {
                if (hand[i] == card) {
                    hand[dealt] = highest;
                }
            }
        }
        return hand;
    }
}
