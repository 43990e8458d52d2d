package io.trireme.node.kubelet.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.api.pod.Amounts;
import io.trireme.node.cri.v1.Cri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

class AdmissionPlanTest {
    private static final Node NODE =
            new NodeBuilder()
                    .withNewMetadata()
                    .withName("n1")
                    .addToLabels("zone", "a")
                    .endMetadata()
                    .withNewSpec()
                    .endSpec()
                    .build();
    private static final Amounts ALLOCATABLE =
            Amounts.of(Map.of("cpu", new Quantity("2"), "pods", new Quantity("10")));
    private static final Pod NEIGHBOUR =
            Scene.pod(
                    "{'containers':[{'name':'a','resources':{'requests':{'cpu':'1500m'}},'ports':[{'containerPort':80,'hostPort':8080,'hostIP':'192.0.2.1'}]}]}");
    private final AdmissionPlan plan = new AdmissionPlan(NODE, ALLOCATABLE, List.of(NEIGHBOUR));

    private static Pod requesting(String cpu) {
        return Scene.pod(
                "{'containers':[{'name':'a','resources':{'requests':{'cpu':'" + cpu + "'}}}]}");
    }

    @Test
    void podThatDoesNotFitIsRejectedInKubernetesWords() {
        assertEquals(Optional.empty(), plan.findRejection(requesting("500m")));
        assertEquals(
                Optional.of(
                        new Problem(
                                "OutOfcpu",
                                "Pod was rejected: Node didn't have enough resource: cpu, requested: 501, used: 1500, capacity: 2000")),
                plan.findRejection(requesting("501m")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    NodeAffinity      | {'nodeSelector':{'zone':'b'}}
                    PodOSNotSupported | {'os':{'name':'windows'}}
                    NodePorts         | {'containers':[{'ports':[{'containerPort':1,'hostPort':8080}]}]}
                    admitted          | {'containers':[{'ports':[{'containerPort':1,'hostPort':8080,'protocol':'UDP'}]}]}
                    admitted          | {'containers':[{'ports':[{'containerPort':1,'hostPort':8080,'hostIP':'192.0.2.2'}]}]}
                    """)
    void predicates(String reason, String spec) {
        assertEquals(
                reason,
                plan.findRejection(Scene.pod(spec)).map(Problem::reason).orElse("admitted"));
    }

    @ParameterizedTest
    @CsvSource({
        "kernel.msgmax,false,true",
        "kernel.sem,false,false",
        "net/ipv4/tcp_syncookies,false,true",
        "net/ipv4/tcp_syncookies,true,false",
        "net.core.somaxconn,false,true",
        "net.core.somaxconn2,false,false",
        "net/ipv4/conf/eth0.7/rp_filter,false,true"
    })
    void sysctlMustBeSafeOrAllowedAndInANamespaceOfThePod(
            String name, boolean hostNetwork, boolean admitted) {
        var sysctls =
                new Sysctls(List.of("kernel.msg*", "net.core.somaxconn", "net.ipv4.conf.eth0/7.*"));
        Pod pod =
                Scene.pod(
                        "{'hostNetwork':%s,'securityContext':{'sysctls':[{'name':'%s'}]}}"
                                .formatted(hostNetwork, name));
        assertEquals(
                admitted ? Optional.empty() : Optional.of("SysctlForbidden"),
                sysctls.findRejection(pod).map(Problem::reason));
    }

    @Test
    void podKeepsItsPodLevelResourcesWhileAResizeWaits() {
        var scene =
                new Scene("{'resources':{'requests':{'cpu':'100m'}},'containers':[{'name':'a'}]}");
        PodStatus status = scene.sandbox(true).running("a").status();
        assertFalse(AdmissionPlan.isResized(scene.pod, status));
        Pod resized =
                Scene.pod("{'resources':{'requests':{'cpu':'1'}},'containers':[{'name':'a'}]}");
        assertEquals("Deferred", plan.findResizeObstacle(resized).orElseThrow().reason());
        assertEquals(
                scene.pod.getSpec().getResources(),
                AdmissionPlan.asAllocated(resized, status).getSpec().getResources());
    }

    @ParameterizedTest
    @CsvSource({
        "500m,2000000000,burstable",
        "1,2000000000,guaranteed",
        "1500m,2000000000,guaranteed burstable",
        "1501m,2000000000,''",
        "500m,0,''"
    })
    void criticalPodPreemptsTheFewestAndLeastProtectedPods(
            String cpu, int priority, String victims) {
        var others = new ArrayList<Pod>();
        for (String row :
                List.of(
                        "idle BestEffort 0",
                        "guaranteed Guaranteed 1",
                        "burstable Burstable 500m",
                        "critical Burstable 500m")) {
            String[] words = row.split(" ", -1);
            Pod other = requesting(words[2]);
            other.getMetadata().setName(words[0]);
            other.getStatus().setQosClass(words[1]);
            others.add(other);
        }
        others.getLast().getSpec().setPriorityClassName("system-cluster-critical");
        Pod pod = requesting(cpu);
        pod.getSpec().setPriority(priority);
        assertEquals(
                victims,
                new AdmissionPlan(NODE, ALLOCATABLE, others)
                        .victimsFor(pod).stream()
                                .map(victim -> victim.getMetadata().getName())
                                .collect(Collectors.joining(" ")));
    }

    @Test
    void staticPodOfACheckPreemptsNothing() {
        var others = List.of(requesting("2"));
        var full = new AdmissionPlan(NODE, ALLOCATABLE, others);
        Pod pod = requesting("1");
        pod.getMetadata().setUid("a".repeat(32));
        assertEquals(others, full.victimsFor(pod));

        pod.getMetadata().setLabels(Map.of(PodPriority.CHECK_LABEL, "server-0"));
        assertEquals(List.of(), full.victimsFor(pod));
    }

    @Test
    void overheadCountsAgainstTheNode() {
        Pod pod = requesting("500m");
        pod.getSpec().setOverhead(Map.of("cpu", new Quantity("1m")));
        assertEquals("OutOfcpu", plan.findRejection(pod).orElseThrow().reason());
    }

    @ParameterizedTest
    @CsvSource({
        "DiskPressure,Guaranteed,0,false",
        "PIDPressure,BestEffort,2000000000,true",
        "MemoryPressure,Burstable,0,true",
        "MemoryPressure,BestEffort,0,false"
    })
    void pressureAdmitsOnlyCriticalPodsAndThoseThatRequestMemory(
            String condition, String qosClass, int priority, boolean admitted) {
        Pod pod = Scene.pod("{'priority':" + priority + "}");
        pod.getStatus().setQosClass(qosClass);
        assertEquals(
                admitted,
                new NodeState(new TreeSet<>(Set.of(condition)), false)
                        .findRejection(pod)
                        .isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"400m,fits", "1,Deferred", "3,Infeasible"})
    void resizeThatDoesNotFitIsDeferredOrInfeasible(String cpu, String reason) {
        assertEquals(
                reason,
                plan.findResizeObstacle(requesting(cpu)).map(Problem::reason).orElse("fits"));
    }

    @Test
    void fieldsThatCannotBeHonouredAreNamed() {
        Pod pod =
                Scene.pod(
                        """
                        {'hostUsers':false,'volumes':[{'name':'v','image':{'reference':'i'}}],
                         'securityContext':{'supplementalGroupsPolicy':'Strict'},
                         'containers':[{'name':'a','resources':{'limits':{'ephemeral-storage':'1Gi'}},
                                        'volumeMounts':[{'recursiveReadOnly':'Enabled'}]}]}\
                        """);
        assertEquals(
                List.of(),
                UnsupportedFields.blocking(pod, new RuntimeFeatures(true, true, true, true)));
        var containerd16 =
                RuntimeFeatures.of(
                        Cri.VersionResponse.newBuilder()
                                .setRuntimeName("containerd")
                                .setRuntimeVersion("1.6.20~ds1")
                                .build(),
                        Cri.StatusResponse.getDefaultInstance());
        assertEquals(
                List.of(
                        "spec.hostUsers: false (needs containerd 2.0 and runc 1.2)",
                        "spec.securityContext.supplementalGroupsPolicy (needs containerd 2.0)",
                        "spec.volumes{v}.image (needs containerd 2.1)",
                        "spec.containers{a}.volumeMounts.recursiveReadOnly (needs containerd 2.0)"),
                UnsupportedFields.blocking(pod, containerd16));
        pod.getMetadata().setAnnotations(Map.of("kubernetes.io/egress-bandwidth", "1M"));
        assertEquals(
                List.of("the annotation kubernetes.io/egress-bandwidth"),
                UnsupportedFields.ignored(pod));
    }
}
