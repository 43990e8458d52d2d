package io.trireme.apiserver.routes;

import io.trireme.apiserver.metrics.BuildInfo;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** {@code /version}: which Kubernetes the API is, and what runs it. */
public final class VersionDocument {
    public static final String GIT_VERSION = BuildInfo.GIT_VERSION;

    /** The version whose API this is. */
    static final String EMULATED = "1.36";

    private VersionDocument() {}

    static ObjectNode tree() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("major", BuildInfo.MAJOR)
                .put("minor", BuildInfo.MINOR)
                .put("emulationMajor", "1")
                .put("emulationMinor", "36")
                .put("minCompatibilityMajor", "1")
                .put("minCompatibilityMinor", "35")
                .put("gitVersion", GIT_VERSION)
                .put("gitCommit", "")
                .put("gitTreeState", "")
                .put("buildDate", BuildInfo.BUILD_DATE)
                .put("goVersion", BuildInfo.RUNTIME)
                .put("compiler", BuildInfo.COMPILER)
                .put("platform", BuildInfo.PLATFORM);
    }
}
