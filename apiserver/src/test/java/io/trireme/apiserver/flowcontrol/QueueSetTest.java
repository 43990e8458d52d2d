package io.trireme.apiserver.flowcontrol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.apiserver.flowcontrol.QueueSet.Request;
import io.trireme.apiserver.flowcontrol.QueueSet.Shape;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

final class QueueSetTest {
    private static final Shape QUEUING = new Shape(128, 6, 50);
    private static final long SECOND = 1_000_000_000;

    private final QueueSet queues = new QueueSet();
    private long now;

    private Optional<Request> offer(String flow, int seats) {
        return queues.offer(ShuffleSharding.hash("schema", flow), seats, () -> {}, now);
    }

    private List<Request> flood(String flow, int count) {
        var accepted = new ArrayList<Request>();
        IntStream.range(0, count).forEach(_ -> offer(flow, 1).ifPresent(accepted::add));
        return accepted;
    }

    private static long running(List<Request> requests) {
        return requests.stream().filter(Request::dispatched).count();
    }

    @Test
    void floodFillsOnlyItsHandAndLeavesTheReserveToOthers() {
        queues.configure(QUEUING, 100, now);
        var noisy = flood("noisy", 1000);
        assertEquals(90, running(noisy));
        assertEquals(90 + 6 * 50, noisy.size());
        assertTrue(offer("quiet", 1).orElseThrow().dispatched());
    }

    @Test
    void newFlowOvertakesTheBacklogOfAFlood() {
        queues.configure(new Shape(128, 1, 50), 1, now);
        var noisy = flood("noisy", 40);
        var quiet = offer("quiet", 1).orElseThrow();
        assertFalse(quiet.dispatched());
        queues.remove(noisy.getFirst(), now + SECOND);
        assertTrue(quiet.dispatched());
    }

    @Test
    void flowsGetEqualSeatTimeWhateverTheirRequestsTake() {
        queues.configure(new Shape(128, 1, 1000), 1, now);
        var slow = flood("slow", 500);
        var fast = flood("fast", 500);
        int slowDone = 0;
        int fastDone = 0;
        while (now < 200 * SECOND) {
            if (slow.get(slowDone).dispatched()) {
                now += 10 * SECOND;
                queues.remove(slow.get(slowDone++), now);
            } else {
                now += SECOND;
                queues.remove(fast.get(fastDone++), now);
            }
        }
        assertEquals(10, slowDone, 1);
        assertEquals(100, fastDone, 10);
    }

    @Test
    void wideRequestIsNotStarvedByNarrowOnes() {
        queues.configure(QUEUING, 4, now);
        var narrow = flood("narrow", 4);
        var wide = offer("wide", 4).orElseThrow();
        var later = flood("narrow", 20);
        for (var request : narrow) {
            now += SECOND;
            queues.remove(request, now);
        }
        assertTrue(wide.dispatched());
        assertEquals(0, running(later));
    }

    @Test
    void levelWithoutQueuesRejectsAtItsLimit() {
        queues.configure(Shape.NO_QUEUING, 20, now);
        var accepted = flood("any", 30);
        assertEquals(20, accepted.size());
        queues.remove(accepted.getFirst(), now);
        assertTrue(offer("any", 1).orElseThrow().dispatched());
    }

    @Test
    void idleLevelRunsOneRequestThatIsWiderThanItsLimit() {
        queues.configure(QUEUING, 0, now);
        assertTrue(offer("a", 5).orElseThrow().dispatched());
        assertFalse(offer("b", 1).orElseThrow().dispatched());
    }

    @Test
    void cancelledRequestNeverRunsAndCountsNoLonger() {
        queues.configure(QUEUING, 1, now);
        var requests = flood("a", 3);
        queues.remove(requests.get(1), now);
        queues.remove(requests.get(0), now);
        assertFalse(requests.get(1).dispatched());
        assertTrue(requests.get(2).dispatched());
        assertEquals(3, queues.takeDemandPeak());
        assertEquals(1, queues.takeDemandPeak());
    }

    @Test
    void reconfigurationKeepsAndDispatchesWaitingRequests() {
        queues.configure(QUEUING, 1, now);
        var requests = flood("a", 10);
        queues.configure(Shape.NO_QUEUING, Integer.MAX_VALUE, now);
        assertEquals(10, running(requests));
    }

    @Test
    void handsHoldDistinctQueuesAndDifferBetweenFlows() {
        var hands = new HashSet<List<Integer>>();
        for (int flow = 0; flow < 1000; flow++) {
            int[] dealt = ShuffleSharding.deal(ShuffleSharding.hash("s", "user-" + flow), 128, 6);
            var hand =
                    Arrays.stream(dealt).filter(i -> i < 128).distinct().sorted().boxed().toList();
            assertEquals(6, hand.size());
            hands.add(hand);
        }
        assertEquals(1000, hands.size());
    }
}
