package io.trireme.apiserver.flowcontrol;

import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.RequestInfo;

import java.util.function.ToIntFunction;
import java.util.regex.Pattern;

/** Estimates the seats of a request: one, or for a collection one for every 100 objects. */
final class WorkEstimator {
    private static final int OBJECTS_PER_SEAT = 100;
    private static final int SEATS_MAX = 10;
    private static final int LEVEL_PERCENT_MAX = 15;
    private static final Pattern PAGE_SIZE = Pattern.compile("[1-9][0-9]{0,8}");

    private final ToIntFunction<RequestInfo> objectCount;

    WorkEstimator(ToIntFunction<RequestInfo> objectCount) {
        this.objectCount = objectCount;
    }

    /** The widest request of a level. One request in each queue of a hand must fit together. */
    static int seatsMax(int nominalSeats, int handSize) {
        long share = Math.ceilDiv((long) nominalSeats * LEVEL_PERCENT_MAX, 100);
        return Math.clamp(Math.min(share, nominalSeats / handSize), 1, SEATS_MAX);
    }

    int seats(RequestInfo info, QueryParameters query, int seatsMax) {
        boolean collection = info.verb().equals("list") || info.verb().equals("deletecollection");
        if (!info.resourceRequest() || !collection || !info.name().isEmpty()) {
            return 1;
        }
        int objects = Math.min(objectCount.applyAsInt(info), examinedMax(query));
        return Math.clamp(Math.ceilDiv(objects, OBJECTS_PER_SEAT), 1, seatsMax);
    }

    /** A selector may scan everything to fill one page, and version 0 may ignore the limit. */
    private static int examinedMax(QueryParameters query) {
        String limit = query.text("limit");
        boolean bounded =
                query.text("labelSelector").isEmpty()
                        && query.text("fieldSelector").isEmpty()
                        && !query.text("resourceVersion").equals("0")
                        && PAGE_SIZE.matcher(limit).matches();
        return bounded ? Integer.parseInt(limit) : Integer.MAX_VALUE;
    }
}
