package io.trireme.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.User;
import io.trireme.operations.restart.RestartKind;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the routes check after RBAC has let a caller through. */
final class OperationRoutesTest {
    private static final User ADMIN = User.of("ann", "system:masters");

    private final InMemoryStore store = new InMemoryStore();
    private final Operations operations =
            new Operations(
                    store,
                    "cluster",
                    OperationSimulation.cluster(),
                    List.of(new RestartKind(false, () -> null)),
                    InstantSource.system());

    @AfterEach
    void close() {
        store.close();
    }

    private static User node(String name) {
        return User.of("system:node:" + name, "system:nodes");
    }

    private int post(User user, String path, String body) throws Exception {
        ApiRequest get = ApiRequest.get(OperationRoutes.OPERATIONS + path);
        byte[] json = body.replace('\'', '"').getBytes(UTF_8);
        var request =
                new ApiRequest(
                        "POST",
                        get.path(),
                        get.query(),
                        get.headers(),
                        json,
                        Optional.empty(),
                        "",
                        Optional.empty(),
                        List.of());
        try {
            var reply = new OperationRoutes(operations).before(null).handle(request, null, user);
            return ((ApiReply.Full) reply).status();
        } catch (ApiStatusException e) {
            return e.status().code();
        }
    }

    @Test
    void nodeCannotClaimDeclineOrFinishAnothersTask() throws Exception {
        var request = new Operations.Request(RestartKind.NAME, Map.of("names", "worker-1"), false);
        operations.submit(
                new Operations.Submission("a", request, operations.plan(request).digest()), "ann");
        String done = "{'operation':'a','serial':1,'result':'DONE','text':''}";

        assertEquals(403, post(node("worker-2"), "/tasks/claim", "{'machine':'worker-1'}"));
        assertEquals(
                403,
                post(node("worker-2"), "/tasks/decline", "{'machine':'worker-1','reason':''}"));
        assertEquals(403, post(node("server-1"), "/tasks/claim", "{'machine':'server-1'}"));
        assertEquals(200, post(node("worker-1"), "/tasks/claim", "{'machine':'worker-1'}"));
        assertEquals(403, post(node("worker-2"), "/tasks/report", done));
        assertEquals(Progress.Phase.RUNNING, operations.find().orElseThrow().progress().phase());

        assertEquals(200, post(node("worker-1"), "/tasks/report", done));
        assertEquals(Progress.Phase.FINISHED, operations.find().orElseThrow().progress().phase());
    }

    @Test
    void badBodiesAreRejected() throws Exception {
        for (String path :
                List.of(
                        "",
                        "/plan",
                        "/control",
                        "/tasks/claim",
                        "/tasks/report",
                        "/tasks/decline")) {
            for (String body : List.of("", "null", "{}", "[]", "{'machine':", "{'control':'X'}")) {
                assertEquals(400, post(ADMIN, path, body), path + " " + body);
            }
        }
        String plan = "{'kind':'%s','parameters':{'names':%s},'allowDowntime':false}";
        assertEquals(400, post(ADMIN, "/plan", plan.formatted("restart", "null")));
        assertEquals(409, post(ADMIN, "/plan", plan.formatted("other", "''")));
        assertEquals(200, post(ADMIN, "/plan", plan.formatted("restart", "''")));
    }
}
