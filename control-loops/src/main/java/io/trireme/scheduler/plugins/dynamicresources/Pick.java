package io.trireme.scheduler.plugins.dynamicresources;

import io.trireme.api.quantity.Quantity;

import java.util.Map;

/** A device that is chosen for a request. */
record Pick(Request request, Device device) {
    /** The share of a shareable device. */
    Map<String, Quantity> consumed() {
        return Capacities.consumed(request.json, device).orElseThrow();
    }
}
