package io.trireme.api.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.Checksums;
import io.trireme.api.GroupVersion;
import io.trireme.api.kinds.catalog.BuiltInKinds;

import org.junit.jupiter.api.Test;

import java.io.IOException;

class DiscoveryDocumentsTest {
    private final DiscoveryDocuments documents = new DiscoveryDocuments(BuiltInKinds.definitions());

    @Test
    void documentsAreUnchanged() throws IOException {
        var checksums = new Checksums();
        checksums.add("api", documents.apiVersions("server"));
        checksums.add("apis", documents.apiGroupList());
        checksums.add("aggregated api", documents.aggregatedApi());
        checksums.add("aggregated apis", documents.aggregatedApis());
        checksums.add("group autoscaling", documents.apiGroup("autoscaling").orElseThrow());
        for (var definition : BuiltInKinds.definitions()) {
            var version = definition.kind().groupVersion();
            checksums.add("resources " + version, documents.apiResourceList(version).orElseThrow());
            if (ApiServiceSpecs.has(version)) {
                checksums.add("APIService " + version, ApiServiceSpecs.builtIn(version));
            }
        }
        checksums.assertMatch("discovery.txt");
    }

    @Test
    void resourceOfAnotherGroupNamesItsKindInFull() {
        var list = documents.apiResourceList(new GroupVersion("apps", "v1")).orElseThrow();
        var scale =
                list.get("resources")
                        .valueStream()
                        .filter(node -> node.get("name").stringValue().equals("deployments/scale"))
                        .findFirst()
                        .orElseThrow();
        assertEquals("autoscaling", scale.get("group").stringValue());
        assertEquals("Scale", scale.get("kind").stringValue());
    }

    @Test
    void unknownGroupAndVersionAreAbsent() {
        assertTrue(documents.apiGroup("no.such").isEmpty());
        assertTrue(documents.apiResourceList(new GroupVersion("apps", "v2")).isEmpty());
    }
}
