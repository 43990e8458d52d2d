package io.trireme.apiserver.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Optional;
import java.util.Set;

class AuditPolicyTest {
    private static final AuditPolicy DEFAULT = AuditPolicy.defaults();

    static ApiRequest request(String method, String path) {
        return new ApiRequest(
                method,
                path,
                QueryParameters.EMPTY,
                HttpHeaders.EMPTY,
                new byte[0],
                Optional.empty(),
                "127.0.0.1:1");
    }

    private static AuditPolicy parse(String fields) {
        return AuditPolicy.parse(
                ("\uFEFFapiVersion: audit.k8s.io/v1\r\nkind: Policy\r\n" + fields).getBytes(UTF_8));
    }

    private static AuditRule.Detail evaluate(AuditPolicy policy, String line, User user) {
        String[] words =
                line.replace("NS", "/api/v1/namespaces/n")
                        .replace("LEASES", "/apis/coordination.k8s.io/v1/namespaces")
                        .split(" ", 2);
        return policy.evaluate(RequestInfo.of(request(words[0], words[1])), user);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    users: [joe] | GET /api | true
                    users: [ann] | GET /api | false
                    userGroups: [ops, dev] | GET /api | true
                    userGroups: [ops] | GET /api | false
                    verbs: [list] | GET NS/pods | true
                    verbs: [get] | GET NS/pods | false
                    namespaces: ['n'] | GET NS/pods | true
                    namespaces: [''] | GET NS/pods | false
                    namespaces: [''] | GET /api/v1/nodes | true
                    namespaces: [''] | GET /api | false
                    resources: [{}] | GET NS/pods/p/log | true
                    resources: [{group: apps}] | GET NS/pods | false
                    resources: [{group: '*', resources: [jobs]}] | GET /apis/batch/v1/jobs | true
                    resources: [{resources: [pods]}] | GET NS/pods/p/log | false
                    resources: [{resources: [pods/log]}] | GET NS/pods/p/log | true
                    resources: [{resources: [pods/log]}] | GET NS/pods/p | false
                    resources: [{resources: ['pods/*']}] | GET NS/pods/p | true
                    resources: [{resources: ['*/log']}] | GET NS/pods/p/log | true
                    resources: [{resources: ['*/log']}] | GET NS/pods/p/exec | false
                    resources: [{resources: ['*'], resourceNames: [p]}] | GET NS/pods/p/log | true
                    resources: [{resources: [pods], resourceNames: [q]}] | GET NS/pods/p | false
                    nonResourceURLs: ['/health*'] | GET /healthz/ping | true
                    nonResourceURLs: [/healthz] | GET /healthz/ping | false
                    nonResourceURLs: ['*'] | GET NS/pods | false
                    """)
    void ruleMatches(String fields, String request, boolean matches) {
        var policy = parse("rules: [{level: Request, " + fields + "}]");

        assertEquals(
                matches ? AuditLevel.REQUEST : AuditLevel.NONE,
                evaluate(policy, request, User.of("joe", "dev")).level());
    }

    @Test
    void firstRuleAddsToThePolicysStagesAndOverridesItsManagedFields() {
        var policy =
                parse(
                        """
                        omitStages: [RequestReceived]
                        omitManagedFields: true
                        rules:
                          - {level: Request, verbs: [get], omitStages: [Panic], omitManagedFields: false}
                          - {level: Metadata}
                        """);

        assertEquals(
                new AuditRule.Detail(
                        AuditLevel.REQUEST,
                        Set.of(AuditStage.REQUEST_RECEIVED, AuditStage.PANIC),
                        false),
                evaluate(policy, "GET /api", User.ANONYMOUS));
        assertEquals(
                new AuditRule.Detail(
                        AuditLevel.METADATA, Set.of(AuditStage.REQUEST_RECEIVED), true),
                evaluate(policy, "PUT /api", User.ANONYMOUS));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    rules: [] | rules: Required value
                    rules: [{}] | rules[0].level: Required value
                    rules: [{level: All}] | rules[0].level: Unsupported value: "All"
                    rules: [{level: None, user: [a]}] | unknown field "rules[0].user"
                    rules: [{level: None, users: a}] | rules[0].users: Invalid value: "a": must be a list
                    rules: [{level: None, omitStages: [x]}] | rules[0].omitStages[0]: Unsupported value
                    rules: [{level: None, nonResourceURLs: [a]}] | must begin with a '/'
                    rules: [{level: None, nonResourceURLs: ['/*/a']}] | must be the final character
                    rules: [{level: None, nonResourceURLs: [/a], namespaces: [b]}] | cannot apply to both
                    rules: [{level: None, resources: [{group: apps/v1}]}] | resources[0].group: Invalid value
                    rules: [{level: None, resources: [{resourceNames: [a]}]}] | requires at least one resource
                    """)
    void invalidPolicyIsRejected(String fields, String message) {
        String found =
                assertThrows(IllegalArgumentException.class, () -> parse(fields)).getMessage();
        assertTrue(found.contains(message), found);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    joe | dev | POST NS/secrets | Metadata
                    joe | dev | GET NS/secrets/s | Metadata
                    joe | dev | GET NS/configmaps/c | None
                    sa | system:serviceaccounts | GET NS/secrets | Metadata
                    node | system:nodes | GET NS/secrets/s | None
                    system:kube-controller-manager | none | GET NS/secrets | None
                    joe | dev | GET NS/pods/p/exec | Metadata
                    joe | dev | GET /api/v1/nodes/a/proxy/exec/n/p/c | Metadata
                    joe | dev | POST /trireme/v1/join | Metadata
                    joe | dev | GET /trireme/v1/history/with-secrets | Metadata
                    joe | dev | GET /trireme/v1/history/undelete-plan | Metadata
                    joe | dev | GET /trireme/v1/history/revert-plan | Metadata
                    joe | dev | GET /trireme/v1/history | None
                    joe | dev | POST /apis/authentication.k8s.io/v1/tokenreviews | None
                    joe | dev | DELETE NS/events/e | Metadata
                    joe | dev | PUT LEASES/n/leases/l | Metadata
                    node | system:nodes | PUT LEASES/kube-node-lease/leases/node | None
                    node | system:nodes | PUT LEASES/kube-system/leases/kube-scheduler | Metadata
                    node | system:nodes | PATCH NS/pods/p/status | None
                    node | system:nodes | POST NS/events | None
                    node | system:nodes | POST NS/serviceaccounts/a/token | Metadata
                    sa | system:serviceaccounts | PUT LEASES/n/leases/l | None
                    sa | system:serviceaccounts | PUT LEASES/kube-system/leases/kube-scheduler | Metadata
                    sa | system:serviceaccounts | POST NS/pods | Metadata
                    system:kube-scheduler | none | PUT LEASES/kube-system/leases/kube-scheduler | None
                    system:kube-scheduler | none | POST NS/pods/p/binding | Metadata
                    """)
    void defaultPolicyLogsWritesAndSecretsWithoutHeartbeats(
            String user, String group, String request, String level) {
        assertEquals(level, evaluate(DEFAULT, request, User.of(user, group)).level().toString());
    }
}
