package io.trireme.client.json;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;

import org.junit.jupiter.api.Test;

import java.lang.ref.WeakReference;
import java.util.Map;

class SharedPartsTest {
    private final SharedParts parts = new SharedParts();

    private static Pod pod(String name, String image) {
        String json =
                """
                {"apiVersion":"v1","kind":"Pod","metadata":{"name":"NAME","uid":"uid-NAME",
                "labels":{"app":"web"},"future":{"a":[1]}},
                "spec":{"containers":[{"name":"main","image":"IMAGE","env":[{"name":"A","value":"1"}],
                "resources":{"requests":{"cpu":"100m"}}}],"hostNetwork":true},
                "status":{"phase":"Running","podIP":"IP-NAME"}}
                """;
        byte[] bytes = json.replace("NAME", name).replace("IMAGE", image).getBytes(UTF_8);
        return ObjectCodec.read(bytes, Pod.class);
    }

    @Test
    void podsOfOneTemplateShareIt() {
        assertTwoPodsShareTheirTemplate();
    }

    private void assertTwoPodsShareTheirTemplate() {
        var a = pod("a", "web:1");
        var b = pod("b", "web:1");
        parts.shareIn(a);
        parts.shareIn(b);

        assertSame(a.getSpec(), b.getSpec());
        assertSame(a.getMetadata().getLabels(), b.getMetadata().getLabels());
        assertNotSame(a.getStatus(), b.getStatus());
    }

    @Test
    void podsOfOneTemplateShareItAfterManyOthers() {
        for (int i = 0; i < 1000; i++) {
            parts.shareIn(pod("p" + i, "other:" + i));
        }

        assertTwoPodsShareTheirTemplate();
    }

    @Test
    void partsInUseOutliveThoseThatComeOnce() {
        for (int i = 0; i < 1000; i++) {
            parts.shareIn(pod("p" + i, "other:" + i));
        }
        var first = pod("first", "web:1");
        parts.shareIn(first);

        for (int i = 0; i < 5000; i++) {
            parts.shareIn(pod("q" + i, "another:" + i));
            var one = pod("one" + i, "web:1");
            parts.shareIn(one);
            assertSame(first.getSpec(), one.getSpec(), "after " + i);
        }
    }

    @Test
    void immutablePartIsLeftAsItIs() {
        var labels = Map.of("app", "web");
        var pod = pod("a", "web:1");
        pod.getMetadata().setLabels(labels);

        parts.shareIn(pod);

        assertSame(labels, pod.getMetadata().getLabels());
    }

    @Test
    void whatDiffersIsKeptApartAndTheRestShared() {
        var a = pod("a", "web:1");
        var b = pod("b", "web:2");
        parts.shareIn(a);
        parts.shareIn(b);

        var one = a.getSpec().getContainers().getFirst();
        var other = b.getSpec().getContainers().getFirst();
        assertEquals("web:1", one.getImage());
        assertEquals("web:2", other.getImage());
        assertSame(one.getEnv(), other.getEnv());
        assertSame(one.getResources(), other.getResources());
    }

    @Test
    void objectsStayAsTheyWere() {
        for (String name : new String[] {"a", "b", "c"}) {
            var shared = pod(name, "web:1");
            parts.shareIn(shared);

            assertEquals(pod(name, "web:1"), shared);
            assertEquals(
                    ObjectCodec.toTree(pod(name, "web:1")), ObjectCodec.toTree(shared), "as JSON");
        }
    }

    /** Equal amounts, so equal objects to their models; people want to read what they wrote. */
    @Test
    void quantitiesKeepTheirText() {
        for (String text : new String[] {"1Gi", "1024Mi", "1048576Ki", "1073741824"}) {
            var pod = pod("a", "web:1");
            var requests = pod.getSpec().getContainers().getFirst().getResources().getRequests();
            requests.put("memory", Quantity.parse(text));
            parts.shareIn(pod);

            var kept = pod.getSpec().getContainers().getFirst().getResources().getRequests();
            assertEquals(text, kept.get("memory").toString());
        }
    }

    @Test
    void copyOfASharedObjectCanBeChanged() {
        var a = pod("a", "web:1");
        parts.shareIn(a);

        var changed =
                new PodBuilder(a)
                        .editMetadata()
                        .addToLabels("more", "1")
                        .addToFinalizers("f")
                        .endMetadata()
                        .build();

        assertEquals(2, changed.getMetadata().getLabels().size());
        assertEquals(1, a.getMetadata().getLabels().size());
    }

    @Test
    void largePartIsSharedButDoesNotOutliveItsObjects() {
        WeakReference<String> image = shareTwoLargePods();

        await().until(() -> {
            System.gc();
            return image.refersTo(null);
        });
    }

    private WeakReference<String> shareTwoLargePods() {
        var a = pod("a", "i".repeat(100_000));
        var b = pod("b", "i".repeat(100_000));
        parts.shareIn(a);
        parts.shareIn(b);
        assertSame(a.getSpec(), b.getSpec());
        return new WeakReference<>(a.getSpec().getContainers().getFirst().getImage());
    }
}
