package io.trireme.protection.history;

import io.trireme.client.ApiClientException;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The check that objects return to the namespace that they left. One that only has its name may
 * belong to another tenant, who would get the Secrets and volumes.
 */
final class NamespaceCheck {
    static final String OPTION = "--allow-recreated-namespace";

    private final HistoryClient api;
    private final Map<String, String> formerUids;
    private final boolean allowsRecreated;
    private final Set<String> passed = new HashSet<>();

    /**
     * @param formerUids of each namespace when the deletion began, by name
     */
    NamespaceCheck(HistoryClient api, Map<String, String> formerUids, boolean allowsRecreated) {
        this.api = api;
        this.formerUids = formerUids;
        this.allowsRecreated = allowsRecreated;
    }

    /**
     * Returns false if the namespace is gone or being deleted.
     *
     * @throws IOException if it may be another one than the objects left
     */
    boolean admits(String name) throws IOException, InterruptedException {
        if (passed.contains(name)) {
            return true;
        }
        try {
            Optional<JsonNode> live =
                    api.find("/api/v1/namespaces/" + name)
                            .filter(one -> !one.path("metadata").has("deletionTimestamp"));
            if (live.isEmpty()) {
                return false;
            }
            if (!formerUids.containsKey(name)) {
                refuse(
                        "the server's plan does not tell whether namespace "
                                + name
                                + " was created again");
            } else if (!Manifests.uids(live.get()).contains(formerUids.get(name))) {
                refuse("namespace " + name + " was created again after the deletion");
            }
        } catch (ApiClientException e) {
            if (!e.isForbidden()) {
                throw e;
            }
            refuse("you may not get namespace " + name + ", which may have been created again");
        }
        passed.add(name);
        return true;
    }

    private void refuse(String reason) throws IOException {
        if (!allowsRecreated) {
            throw new IOException(
                    "%s. Its present users would get the restored objects, Secrets and volumes included, so nothing was created in it. If they may have them, add %s"
                            .formatted(reason, OPTION));
        }
    }
}
