package io.trireme.scheduler.core;

import io.trireme.api.pod.Amounts;

import java.util.SortedSet;

/** What a pod takes of its node; equal for most pods of one template. */
record Share(Amounts requests, Amounts scoredRequests, SortedSet<String> hostPorts) {
    static Share of(PodRequest pod) {
        return new Share(pod.requests(), pod.scoredRequests(), pod.hostPorts());
    }
}
