package io.trireme.apiserver.rbac;

import io.trireme.api.GroupResource;
import io.trireme.api.status.ApiStatus;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;

import java.util.List;

/**
 * The input of an authorization decision.
 *
 * @param path only for requests that are not for a resource
 * @param version {@code *} for any
 */
public record Attributes(
        User user,
        String verb,
        boolean resourceRequest,
        String namespace,
        String group,
        String resource,
        String subresource,
        String name,
        String path,
        String version,
        Selectors selectors) {

    /** For any version, and without selectors. */
    public Attributes(
            User user,
            String verb,
            boolean resourceRequest,
            String namespace,
            String group,
            String resource,
            String subresource,
            String name,
            String path) {
        this(
                user,
                verb,
                resourceRequest,
                namespace,
                group,
                resource,
                subresource,
                name,
                path,
                "*",
                Selectors.NONE);
    }

    public static Attributes of(RequestInfo info, User user) {
        return of(info, user, QueryParameters.EMPTY);
    }

    /** With the selectors of the query, if the request is for a collection. */
    public static Attributes of(RequestInfo info, User user, QueryParameters query) {
        boolean collection =
                switch (info.verb()) {
                    case "list", "watch", "deletecollection" -> info.parts().size() == 1;
                    case String _ -> false;
                };
        return new Attributes(
                user,
                info.verb(),
                info.resourceRequest(),
                info.namespace(),
                info.group(),
                info.resource(),
                info.subresource(),
                info.name(),
                info.path(),
                info.version(),
                collection
                        ? new Selectors(query.text("fieldSelector"), query.text("labelSelector"))
                        : Selectors.NONE);
    }

    /** The resource as rules name it: {@code pods} or {@code pods/log}. */
    public String qualifiedResource() {
        return subresource.isEmpty() ? resource : resource + "/" + subresource;
    }

    public Attributes withVerb(String verb) {
        return new Attributes(
                user,
                verb,
                resourceRequest,
                namespace,
                group,
                resource,
                subresource,
                name,
                path,
                version,
                selectors);
    }

    /** The 403 for a request with these attributes. */
    public ApiStatus forbidden(String reason) {
        String why = escaped(sentence());
        return ApiStatus.forbidden(
                new GroupResource(group, resource),
                name,
                reason.isEmpty() ? why : why + ": " + reason,
                List.of());
    }

    private String sentence() {
        String who = "User \"" + user.name() + "\" cannot " + verb;
        if (!resourceRequest) {
            return who + " path \"" + path + "\"";
        }
        String where =
                namespace.isEmpty()
                        ? "at the cluster scope"
                        : "in the namespace \"" + namespace + "\"";
        return "%s resource \"%s\" in API group \"%s\" %s"
                .formatted(who, qualifiedResource(), group, where);
    }

    /** The sentence carries what the client sent; Kubernetes makes it harmless to browsers. */
    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
