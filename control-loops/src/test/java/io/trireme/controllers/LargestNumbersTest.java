package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.trireme.api.pod.PodStates;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiClientException;
import io.trireme.client.json.ObjectCodec;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Workloads with their integer fields at the maximum, in a namespace that admits five pods. The
 * tables of the plans have the exact steps; this runs the whole controllers.
 */
class LargestNumbersTest {
    private static final int QUOTA = 5;
    private static final String TEMPLATE =
            """
            'selector':{'matchLabels':{'app':'big'}},
            'template':{'metadata':{'labels':{'app':'big'}},'spec':{'restartPolicy':'Never',
              'terminationGracePeriodSeconds':LONG,'containers':[{'name':'c','image':'img'}]}}\
            """;

    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
StatefulSet | 'replicas':1254051,'podManagementPolicy':'Parallel'
StatefulSet | 'replicas':INT,'volumeClaimTemplates':[{'metadata':{'name':'data'},'spec':{}}]
StatefulSet | 'replicas':INT,'podManagementPolicy':'Parallel','ordinals':{'start':INT},'minReadySeconds':INT,'revisionHistoryLimit':INT,'updateStrategy':{'rollingUpdate':{'partition':INT,'maxUnavailable':INT}},'volumeClaimTemplates':[{'metadata':{'name':'data'},'spec':{}}]
ReplicaSet  | 'replicas':INT,'minReadySeconds':INT
Deployment  | 'replicas':INT,'minReadySeconds':INT,'progressDeadlineSeconds':INT,'revisionHistoryLimit':INT,'strategy':{'rollingUpdate':{'maxSurge':INT,'maxUnavailable':INT}}
DaemonSet   | 'minReadySeconds':INT,'revisionHistoryLimit':INT,'updateStrategy':{'rollingUpdate':{'maxSurge':INT}}
Job         | 'parallelism':INT,'completions':INT,'backoffLimit':INT,'activeDeadlineSeconds':LONG,'ttlSecondsAfterFinished':INT
Job         | 'parallelism':INT,'completions':INT,'completionMode':'Indexed','backoffLimitPerIndex':INT,'maxFailedIndexes':INT
""")
    void workloadFillsItsQuotaAndReportsTheRejection(String kind, String spec) {
        cluster.startKubelet();
        cluster.server.add(TestObjects.namespace("shop"));
        IntStream.rangeClosed(0, QUOTA).forEach(i -> cluster.server.add(TestObjects.node("n" + i)));
        rejectPodsBeyondTheQuota();
        cluster.server.add(workload(kind, spec));

        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> {
                assertEquals(QUOTA, shop.pods().stream().filter(PodStates::ready).count());
                assertTrue(shop.messages("FailedCreate").getFirst().endsWith("exceeded quota"));
            });
        }
    }

    private void rejectPodsBeyondTheQuota() {
        var admitted = new AtomicInteger();
        cluster.server.intercept(call -> {
            if (call.method().equals("POST")
                    && call.pathAndQuery().endsWith("/pods")
                    && admitted.incrementAndGet() > QUOTA) {
                throw new ApiClientException(
                        new ApiStatus(403, "Forbidden", "exceeded quota", Optional.empty()));
            }
        });
    }

    private static HasMetadata workload(String kind, String spec) {
        String json =
                "{'metadata':{'name':'big','namespace':'shop'},'spec':{%s,%s}}"
                        .formatted(TEMPLATE, spec)
                        .replace("INT", Integer.toString(Integer.MAX_VALUE))
                        .replace("LONG", Long.toString(Long.MAX_VALUE))
                        .replace('\'', '"');
        Class<? extends HasMetadata> type =
                switch (kind) {
                    case "StatefulSet" -> StatefulSet.class;
                    case "ReplicaSet" -> ReplicaSet.class;
                    case "Deployment" -> Deployment.class;
                    case "DaemonSet" -> DaemonSet.class;
                    case "Job" -> Job.class;
                    default -> throw new IllegalArgumentException(kind);
                };
        return ObjectCodec.read(json.getBytes(UTF_8), type);
    }
}
