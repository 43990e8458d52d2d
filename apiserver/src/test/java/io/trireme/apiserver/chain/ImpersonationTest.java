package io.trireme.apiserver.chain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.audit.ImpersonatedUser;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.rbac.Decision;
import io.trireme.apiserver.rbac.RbacPolicy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A pod on the node n1 lists pods as someone else. A grant is a verb and a resource. */
final class ImpersonationTest {
    private static final User CALLER =
            new User(
                    "system:serviceaccount:a:agent",
                    "",
                    List.of(),
                    new TreeMap<>(Map.of("authentication.kubernetes.io/node-name", List.of("n1"))));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    User=jane                       | impersonate users                                                                    | ''                          | system:authenticated
                    User=jane                       | impersonate:user-info users, impersonate-on:user-info:list pods                      | impersonate:user-info       | system:authenticated
                    User=jane Group=dev             | impersonate:user-info users, impersonate:user-info groups, impersonate-on:user-info:list pods | impersonate:user-info | dev system:authenticated
                    User=system:serviceaccount:b:c  | impersonate:serviceaccount serviceaccounts, impersonate-on:serviceaccount:list pods  | impersonate:serviceaccount  | system:serviceaccounts system:serviceaccounts:b system:authenticated
                    User=system:node:n1             | impersonate:associated-node nodes, impersonate-on:associated-node:list pods          | impersonate:associated-node | system:nodes system:authenticated
                    User=system:node:n2             | impersonate:arbitrary-node nodes, impersonate-on:arbitrary-node:list pods, impersonate users | impersonate:arbitrary-node | system:nodes system:authenticated
                    User=system:node:n2             | impersonate users                                                                    | ''                          | system:authenticated
                    """)
    void grantsAllowTheUser(String asked, String grants, String constraint, String groups) {
        var found = resolve(asked, grants).orElseThrow();

        assertEquals(constraint, found.constraint());
        assertEquals(groups, String.join(" ", found.user().groups()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    User=jane                       | impersonate:user-info users, impersonate-on:user-info:get pods                       | impersonate-on:user-info:list resource "pods"
                    User=jane                       | impersonate-on:user-info:list pods                                                   | impersonate:user-info resource "users"
                    User=jane Group=dev             | impersonate:user-info users, impersonate-on:user-info:list pods                      | impersonate:user-info resource "groups"
                    User=jane Uid=7                 | impersonate:user-info users, impersonate-on:user-info:list pods                      | impersonate:user-info resource "uids"
                    User=jane Group=system:masters  | impersonate:user-info users, impersonate:user-info groups, impersonate-on:user-info:list pods | impersonate:user-info resource "groups"
                    User=jane Extra-bare=x          | impersonate:user-info users, impersonate:user-info userextras, impersonate-on:user-info:list pods | impersonate:user-info resource "userextras/bare"
                    User=system:serviceaccount:b:c  | impersonate:user-info users, impersonate-on:user-info:list pods                      | impersonate-on:serviceaccount:list resource "pods"
                    User=system:node:n2             | impersonate:associated-node nodes, impersonate-on:associated-node:list pods          | impersonate-on:arbitrary-node:list resource "pods"
                    User=system:node:n1 Group=dev   | impersonate:associated-node nodes, impersonate-on:associated-node:list pods          | impersonate resource "users"
                    """)
    void grantsThatDoNotCoverTheRequestAreForbidden(String asked, String grants, String lacking) {
        var status = assertThrows(ApiStatusException.class, () -> resolve(asked, grants)).status();

        assertEquals(403, status.code());
        assertEquals(lacking, status.message().replaceAll(".* cannot | in API group .*", ""));
    }

    private static Optional<ImpersonatedUser> resolve(String asked, String grants) {
        var headers = HttpHeaders.EMPTY;
        for (String part : asked.split(" ", -1)) {
            String[] pair = part.split("=", 2);
            headers = headers.and("Impersonate-" + pair[0], pair[1]);
        }
        var request =
                new ApiRequest(
                        "GET",
                        "/api/v1/pods",
                        QueryParameters.EMPTY,
                        headers,
                        new byte[0],
                        Optional.empty(),
                        "test");
        var granted = List.of(grants.split(", ", -1));
        Authorizer.Link link =
                check -> new Decision(granted.contains(check.verb() + " " + check.resource()), "");
        var authorizer = Authorizer.of(new RbacPolicy(List.of(), List.of(), List.of(), List.of()));
        authorizer.useChain(_ -> List.of(link));
        return new Impersonation(authorizer).resolve(request, RequestInfo.of(request), CALLER);
    }
}
