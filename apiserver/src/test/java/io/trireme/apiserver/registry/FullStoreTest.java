package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.AnswerSpace;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;

/** The writes that a store at its quota accepts, and those that it rejects. */
final class FullStoreTest {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/%s/leases";

    private volatile boolean full;
    private final TestRegistry registry = TestRegistry.over(new FillableStore());

    private final class FillableStore extends ForwardingStore {
        FillableStore() {
            super(new InMemoryStore());
        }

        @Override
        public TransactionOutcome commit(Transaction transaction, AnswerSpace space) {
            if (full && transaction.mayPut()) {
                throw new StoreException.NoSpace();
            }
            return super.commit(transaction, space);
        }
    }

    @AfterEach
    void close() {
        registry.close();
    }

    @Test
    void objectsMayShrinkButNotGrowOrBeCreated() throws Exception {
        post(
                201,
                CONFIG_MAPS,
                "{'metadata':{'name':'a'},'data':{'k':'%s'}}".formatted("x".repeat(999)));
        full = true;

        post(507, CONFIG_MAPS, "{'metadata':{'name':'b'}}");
        patch(507, CONFIG_MAPS + "/a", "{'data':{'more':'x'}}");
        patch(200, CONFIG_MAPS + "/a", "{'data':{'k':'x'}}");
    }

    @Test
    void finalizersAreRemovedOneByOneAndATerminatingObjectCannotGrow() throws Exception {
        post(201, CONFIG_MAPS, "{'metadata':{'name':'a','finalizers':['example.com/f']}}");
        full = true;

        delete(CONFIG_MAPS + "/a?propagationPolicy=Foreground");
        patch(507, CONFIG_MAPS + "/a", "{'data':{'k':'x'}}");
        patch(
                507,
                CONFIG_MAPS + "/a",
                "{'metadata':{'finalizers':['example.com/f']},'data':{'k':'%s'}}"
                        .formatted("x".repeat(2000)));
        patch(200, CONFIG_MAPS + "/a", "{'metadata':{'finalizers':['example.com/f']}}");
        patch(200, CONFIG_MAPS + "/a", "{'metadata':{'finalizers':null}}");

        assertEquals(404, registry.get(CONFIG_MAPS + "/a").status());
    }

    @Test
    void aPodIsDeletedGracefully() throws Exception {
        String pods = "/api/v1/namespaces/default/pods";
        post(201, "/api/v1/namespaces/default/serviceaccounts", "{'metadata':{'name':'default'}}");
        post(
                201,
                pods,
                "{'metadata':{'name':'p'},'spec':{'nodeName':'n','containers':[{'name':'c','image':'i'}]}}");
        full = true;

        delete(pods + "/p");
        assertEquals("30", registry.get(pods + "/p").text("/metadata/deletionGracePeriodSeconds"));
        patch(507, pods + "/p/status", "{'status':{'message':'%s'}}".formatted("x".repeat(40_000)));
        patch(200, pods + "/p/status", "{'status':{'phase':'Succeeded','message':'stopped'}}");
        delete(pods + "/p?gracePeriodSeconds=0");

        assertEquals(404, registry.get(pods + "/p").status());
    }

    @Test
    void aPodOfTheLargestSizeIsDeletedGracefully() throws Exception {
        String pods = "/api/v1/namespaces/default/pods";
        String pod =
                "{'metadata':{'name':'%s','finalizers':['a.io/f','b.io/f']},'spec':{'nodeName':'n','containers':[{'name':'c','image':'i','args':['%s']}]}}";
        post(201, "/api/v1/namespaces/default/serviceaccounts", "{'metadata':{'name':'default'}}");
        post(201, pods, pod.formatted("a", ""));
        // The largest pod has no managedFields: the server drops them to make it fit.
        patch(200, pods + "/a", "{'metadata':{'managedFields':[]}}");
        int room = (3 << 19) - registry.get(pods + "/a").body().length();
        post(201, pods, pod.formatted("p", "x".repeat(room)));
        String status = "{'status':{'phase':'Succeeded','message':'all containers have stopped'}}";
        patch(413, pods + "/p/status", status);

        delete(pods + "/p");
        patch(413, pods + "/p", "{'metadata':{'labels':{'more':'x'}}}");
        patch(200, pods + "/p/status", status);
        delete(pods + "/p?gracePeriodSeconds=0");
        patch(200, pods + "/p", "{'metadata':{'finalizers':['b.io/f']}}");
        patch(200, pods + "/p", "{'metadata':{'finalizers':null}}");

        assertEquals(404, registry.get(pods + "/p").status());
    }

    @Test
    void smallLeasesAreRenewedAndNodesMayCreateTheirs() throws Exception {
        String lease = "{'metadata':{'name':'a'}}";
        post(201, LEASES.formatted("default"), lease);
        full = true;

        patch(200, LEASES.formatted("default") + "/a", "{'spec':{'holderIdentity':'next'}}");
        patch(
                507,
                LEASES.formatted("default") + "/a",
                "{'spec':{'holderIdentity':'%s'}}".formatted("x".repeat(9000)));
        post(201, LEASES.formatted("kube-node-lease"), lease);
        post(507, LEASES.formatted("default"), "{'metadata':{'name':'b'}}");
    }

    @Test
    void aStartingServerCreatesItsOwnObjectsAndPublishesItsAddress() throws Exception {
        String priority = "/apis/scheduling.k8s.io/v1/priorityclasses/system-node-critical";
        var config = RegistryConfig.defaults().withAdvertised(Optional.of("192.0.2.1"), 6443);
        full = true;

        try (var started = TestRegistry.over(new FillableStore(), config);
                var _ = started.api.advertise()) {
            assertTrue(started.api.roundNow(Duration.ofSeconds(20)));

            assertEquals(200, started.get(priority).status());
            assertEquals(
                    "192.0.2.1",
                    started.get("/api/v1/namespaces/default/endpoints/kubernetes")
                            .text("/subsets/0/addresses/0/ip"));
        }
    }

    private void post(int status, String path, String json) throws InterruptedException {
        var answer = registry.call("POST", path, json.replace('\'', '"'));
        assertEquals(status, answer.status(), answer.body());
    }

    private void patch(int status, String path, String json) throws InterruptedException {
        var answer = registry.patch("merge", path, json.replace('\'', '"'));
        assertEquals(status, answer.status(), answer.body());
    }

    private void delete(String path) throws InterruptedException {
        var answer = registry.call("DELETE", path, "");
        assertEquals(200, answer.status(), answer.body());
    }
}
