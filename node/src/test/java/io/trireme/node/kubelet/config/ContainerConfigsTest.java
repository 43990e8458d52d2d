package io.trireme.node.kubelet.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.env.ContainerConfigException;
import io.trireme.node.kubelet.pod.PodAction;
import io.trireme.node.kubelet.pod.PodContainer;
import io.trireme.node.kubelet.pod.Scene;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class ContainerConfigsTest {
    private static final String THERMAL = "/sys/devices/system/cpu/cpu0/thermal_throttle";
    private static final Cri.Image ROOT_IMAGE = Cri.Image.newBuilder().setId("sha256:1").build();

    private static Cri.ContainerConfig config(String spec, Cri.Image image) {
        Pod pod = Scene.pod(spec);
        return new ContainerConfigs(Path.of("/seccomp"), 1L << 30, List.of(THERMAL))
                .of(
                        pod,
                        new PodAction.Start(PodContainer.of(pod).getFirst(), 2, 0),
                        new ContainerConfigs.Resolved(
                                image, Map.of("A", "1"), List.of(), Optional.empty()));
    }

    @Test
    void commandIsExpandedAndResourcesBecomeCgroupSettings() {
        var config =
                config(
                        """
                        {'containers':[{'name':'a','image':'i','command':['$(A)','$$(A)','$(B)'],'resources':
                          {'requests':{'cpu':'250m','memory':'256Mi'},'limits':{'cpu':'1500m','memory':'512Mi'}}}]}\
                        """,
                        ROOT_IMAGE);
        assertEquals(List.of("1", "$(A)", "$(B)"), config.getCommandList());
        assertEquals("a/2.log", config.getLogPath());
        var resources = config.getLinux().getResources();
        assertEquals(256, resources.getCpuShares());
        assertEquals(150_000, resources.getCpuQuota());
        assertEquals(512 << 20, resources.getMemoryLimitInBytes());
        assertEquals(750, resources.getOomScoreAdj());
    }

    @Test
    void containersSecurityContextOverridesThePods() {
        var context =
                config(
                                """
                                {'securityContext':{'runAsUser':1,'runAsGroup':2,'fsGroup':3,'supplementalGroups':[4],
                                   'seccompProfile':{'type':'Localhost','localhostProfile':'p.json'}},
                                 'containers':[{'name':'a','image':'i','securityContext':{'runAsUser':5,
                                   'allowPrivilegeEscalation':false,'capabilities':{'drop':['ALL']}}}]}\
                                """,
                                ROOT_IMAGE)
                        .getLinux()
                        .getSecurityContext();
        assertEquals(5, context.getRunAsUser().getValue());
        assertEquals(2, context.getRunAsGroup().getValue());
        assertEquals(List.of(3L, 4L), context.getSupplementalGroupsList());
        assertEquals("/seccomp/p.json", context.getSeccomp().getLocalhostRef());
        assertEquals(List.of("ALL"), context.getCapabilities().getDropCapabilitiesList());
        assertTrue(context.getNoNewPrivs());
    }

    @Test
    void nodesOwnPathsAreMaskedWithTheUsualOnes() {
        var context =
                config("{'containers':[{'name':'a','image':'i'}]}", ROOT_IMAGE)
                        .getLinux()
                        .getSecurityContext();

        assertTrue(context.getMaskedPathsList().containsAll(List.of(THERMAL, "/proc/kcore")));
    }

    @Test
    void runAsNonRootRejectsAnImageThatIsOrMayBeRoot() {
        String spec =
                "{'securityContext':{'runAsNonRoot':true},'containers':[{'name':'a','image':'i'}]}";
        assertEquals(
                "container has runAsNonRoot and image will run as root (pod: \"web_shop(u1)\", container: a)",
                assertThrows(ContainerConfigException.class, () -> config(spec, ROOT_IMAGE))
                        .getMessage());
        var named = ROOT_IMAGE.toBuilder().setUsername("app").build();
        assertThrows(ContainerConfigException.class, () -> config(spec, named));
        var wrapping =
                ROOT_IMAGE.toBuilder()
                        .setUid(Cri.Int64Value.newBuilder().setValue(1L << 32))
                        .build();
        assertThrows(ContainerConfigException.class, () -> config(spec, wrapping));
        var numbered =
                ROOT_IMAGE.toBuilder().setUid(Cri.Int64Value.newBuilder().setValue(7)).build();
        assertEquals(
                7,
                config(spec, numbered).getLinux().getSecurityContext().getRunAsUser().getValue());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    \"\"                                              | 750 | 750
                    ,'resources':{'requests':{'memory':'768Mi'}}    | 500 | 500
                    """,
            quoteCharacter = '"')
    void oomKillerTakesNoSidecarBeforeItsAppAndCountsThePodsOwnRequest(
            String podLevel, int sidecar, int app) {
        Pod pod =
                Scene.pod(
                        "{'initContainers':[{'name':'s','restartPolicy':'Always'}],'containers':[{'name':'a','resources':{'requests':{'memory':'256Mi'}}}]%s}"
                                .formatted(podLevel));
        var configs = new ContainerConfigs(Path.of("/seccomp"), 1 << 30, List.of());
        assertEquals(
                List.of(sidecar, app),
                PodContainer.of(pod).stream()
                        .map(one -> (int) configs.resources(pod, one.spec()).getOomScoreAdj())
                        .toList());
    }

    @Test
    void containerRunsAsItsImagesUser() {
        String spec = "{'containers':[{'name':'a','image':'i'}]}";
        var numbered =
                ROOT_IMAGE.toBuilder().setUid(Cri.Int64Value.newBuilder().setValue(7)).build();
        var named = ROOT_IMAGE.toBuilder().setUsername("app").build();

        assertEquals(
                7,
                config(spec, numbered).getLinux().getSecurityContext().getRunAsUser().getValue());
        assertEquals("app", config(spec, named).getLinux().getSecurityContext().getRunAsUsername());
    }

    @Test
    void localSeccompProfileWithoutANameIsRejected() {
        String spec =
                """
                {'securityContext':{'seccompProfile':{'type':'Localhost','localhostProfile':''}},
                 'containers':[{'name':'a','image':'i'}]}\
                """;

        assertThrows(ContainerConfigException.class, () -> config(spec, ROOT_IMAGE));
    }
}
