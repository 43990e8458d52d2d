package io.trireme.apiserver.registry.object;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

import io.trireme.apiserver.User;
import io.trireme.store.Bytes;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.Set;

/**
 * The user who wrote an object. The write's transaction puts it under {@link #KEY} as JSON, so it
 * has the revision of the change, and the archive keeps both, also of a deletion.
 *
 * @param user empty if none was recorded
 * @param impersonator empty unless somebody acted as the user
 * @param pod the pod of a service account's token; otherwise empty
 * @param belongsToCluster whether a part of the cluster wrote, rather than a person or an
 *     application
 */
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
public record Author(
        String user,
        String impersonator,
        String pod,
        @JsonSetter(nulls = Nulls.AS_EMPTY) boolean belongsToCluster) {
    public static final Bytes KEY = Bytes.utf8("/trireme/author");
    public static final Author UNKNOWN = new Author("", "", "", false);

    private static final String POD_NAME = "authentication.kubernetes.io/pod-name";
    private static final Set<String> COMPONENTS =
            Set.of("system:apiserver", User.CONTROLLER_MANAGER_NAME, User.SCHEDULER_NAME);

    public Author {
        user = requireNonNullElse(user, "");
        impersonator = requireNonNullElse(impersonator, "");
        pod = requireNonNullElse(pod, "");
    }

    /** The controllers act as their service accounts, which says nothing about a change. */
    public static Author of(User user) {
        boolean controller = user.impersonator().equals(User.CONTROLLER_MANAGER_NAME);
        boolean component =
                COMPONENTS.contains(user.name())
                        || user.in(User.NODES)
                        || user.name().startsWith("system:trireme:");
        return new Author(
                user.name(),
                controller ? "" : user.impersonator(),
                String.join("", user.extra().getOrDefault(POD_NAME, List.of())),
                controller || (component && user.impersonator().isEmpty()));
    }

    /** A client of the etcd API can write anything under the key. */
    public static Author parse(Bytes value) {
        try {
            return requireNonNullElse(
                    JsonMapper.shared().readValue(value.array(), Author.class), UNKNOWN);
        } catch (JacksonException _) {
            return UNKNOWN;
        }
    }

    Bytes encode() {
        return Bytes.wrap(JsonMapper.shared().writeValueAsBytes(this));
    }

    /** Whether this user wrote, or impersonated the writer. */
    public boolean involves(String name) {
        return user.equals(name) || impersonator.equals(name);
    }

    @Override
    public String toString() {
        return user
                + (pod.isEmpty() ? "" : " in pod " + pod)
                + (impersonator.isEmpty() ? "" : ", impersonated by " + impersonator);
    }
}
