package io.trireme.store.etcd;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;

import io.trireme.store.memory.InMemoryStore;
import io.trireme.store.ratis.TestAuthority;
import io.trireme.store.ratis.TestGroup;
import io.trireme.store.ratis.config.StoreTls;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import javax.security.auth.x500.X500Principal;

/** Sends the same requests to the store and to the real etcd, of Debian's package etcd-server. */
@Tag("programs")
class JsonGatewayComparisonIT {
    /** Each has the number of lines to read, a path and a body. */
    private static final String REQUESTS =
            """
            1 kv/put {'key':'YQ==','value':'MQ=='}
            1 kv/put {'key':'YQ==','value':'Mg==','prev_kv':true,'unknown':{}}
            1 kv/put {}
            1 kv/put {'key':'Yg==','lease':'9'}
            1 lease/grant {'ID':9,'TTL':600}
            1 lease/grant {'ID':9,'TTL':600}
            1 kv/put {'key':'Yg==','lease':'9'}
            1 lease/leases {}
            1 kv/lease/timetolive {'ID':8}
            2 lease/keepalive {'ID':9}{'ID':8}
            1 kv/range {'key':'AA==','range_end':'AA==','sort_order':'DESCEND','sort_target':1}
            1 kv/range {'key':'AA==','rangeEnd':'AA==','limit':1,'keys_only':true}
            1 kv/range {'key':'YQ==','revision':99}
            1 kv/range {'key':
            1 kv/txn {'compare':[{'key':'YQ==','target':'MOD','mod_revision':'3'}],'success':[{'request_put':{'key':'Yw=='}},{'request_range':{'key':'Yw=='}}]}
            1 kv/txn {'compare':[{'key':'YQ==','target':'CREATE','create_revision':0}],'failure':[{'request_delete_range':{'key':'Yw==','prev_kv':true}}]}
            1 kv/deleterange {'key':'YQ=='}
            2 watch {'create_request':{'key':'YQ==','start_revision':1,'prev_kv':true,'filters':[]}}
            2 watch {'create_request':{'key':'YQ==','start_revision':1,'filters':['NOPUT']}}
            1 kv/compaction {'revision':5}
            1 kv/compaction {'revision':5}
            2 watch {'create_request':{'key':'YQ==','start_revision':1}}
            1 lock/lock {'name':'bA==','lease':9}
            1 lock/unlock {'key':'bC85'}
            1 election/leader {'name':'ZQ=='}
            1 election/campaign {'name':'ZQ==','lease':9,'value':'MQ=='}
            1 election/observe {'name':'ZQ=='}
            1 lease/revoke {'ID':9}
            1 lease/revoke {'ID':9}
            1 maintenance/alarm {}
            1 auth/authenticate {'name':'root','password':'secret'}
            1 auth/user/add {'name':'root','password':'secret'}
            1 auth/role/add {'name':'root'}
            1 auth/user/grant {'user':'root','role':'root'}
            1 auth/role/add {'name':'a'}
            1 auth/role/grant {'name':'a','perm':{'permType':'WRITE','key':'YQ==','range_end':'Yg=='}}
            1 auth/role/get {'role':'a'}
            1 auth/user/get {'name':'root'}
            1 auth/user/list {}
            1 auth/enable {}
            1 auth/authenticate {'name':'root','password':'wrong'}
            1 kv/range {'key':'YQ=='}
            """;

    @TempDir private Path directory;

    @Test
    void responsesAreThoseOfEtcd() throws Exception {
        var authority = new TestAuthority(directory, "etcd");
        StoreTls files = authority.issue("member", new X500Principal("O=member"));
        var tls = new EtcdTls(files.authority(), files.certificate(), files.key());
        var bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        List<Integer> ports = TestGroup.freePorts(2);
        Process etcd = startEtcd(files, ports.get(0), ports.get(1));
        var protocol = HttpClient.Version.HTTP_1_1;
        try (var store = new InMemoryStore();
                var server = EtcdServer.open(new EtcdConfig("test", bind, Map.of(), tls), store);
                var ours = new GatewayClient(server.address().getPort(), files, protocol);
                var theirs = new GatewayClient(ports.get(0), files, protocol)) {
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> theirs.post("/v3/kv/range", "{'key':'YQ=='}").equals("200 {}"));
            var comparisons = new ArrayList<Executable>();
            for (String request : REQUESTS.lines().toList()) {
                List<Object> expected = response(theirs, request);
                List<Object> actual = response(ours, request);
                comparisons.add(() -> assertEquals(expected, actual, request));
            }
            assertAll(comparisons);
        } finally {
            etcd.destroyForcibly().waitFor();
        }
    }

    private Process startEtcd(StoreTls files, int clientPort, int peerPort) throws IOException {
        String client = "https://127.0.0.1:" + clientPort;
        String peer = "http://127.0.0.1:" + peerPort;
        return new ProcessBuilder(
                        "etcd",
                        "--data-dir=" + directory.resolve("data"),
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer,
                        "--cert-file=" + files.certificate(),
                        "--key-file=" + files.key())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("etcd.log").toFile())
                .start();
    }

    /** The HTTP code, the content type and the parsed lines, without the headers of messages. */
    private static List<Object> response(GatewayClient client, String request) throws Exception {
        String[] words = request.split(" ", 3);
        var response = client.open("/v3/" + words[1], words[2]);
        // The gateway library of etcd 3.4 sends 412 for FailedPrecondition, and that of 3.5 400.
        var parts = new ArrayList<Object>();
        parts.add(response.statusCode() == 412 ? 400 : response.statusCode());
        parts.add(response.headers().firstValue("content-type"));
        try (var body =
                new BufferedReader(
                        new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
            for (int i = 0; i < Integer.parseInt(words[0]); i++) {
                var json = Struct.newBuilder();
                JsonFormat.parser()
                        .merge(GatewayClient.plain(body.readLine()).replace('\'', '"'), json);
                parts.add(json.build());
            }
        }
        return parts;
    }
}
