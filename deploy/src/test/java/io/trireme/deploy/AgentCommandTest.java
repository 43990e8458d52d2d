package io.trireme.deploy;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.stream.Stream;

final class AgentCommandTest {
    @TempDir Path data;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--token=abc | the bootstrap token is malformed",
                "--ca-hash=abc | the CA hash is malformed",
                "--max-pods=1 | has not joined a cluster yet; pass a bootstrap token",
                "--token=abcdef.0123456789abcdef | --ca-hash is required",
                "--token-file=/no/such/token | the token file /no/such/token does not exist",
                "--token=abcdef.0123456789abcdef --token-file=f | not both",
                "--server=http://127.0.0.1:1 | is not https://HOST:PORT",
                "--node-labels=a=b!c | node label value \"b!c\" is invalid",
                "--register-with-taints=a=b:Never | must be KEY[=VALUE]:EFFECT",
                "--container-runtime-endpoint=tcp://127.0.0.1:1 | must be unix:///PATH",
                "--cluster-dns=dns.example.org | must be the IP address of one host",
                "--cluster-domain=Cluster_Local | cluster domain \"Cluster_Local\" is invalid",
                "--resolv-conf=/no/such/file | must be a readable file",
                "--disable=scheduler | must be kubelet, network, network-policy, proxy, load-balancer, dns or peer-liveness",
                "--pod-metadata-access=no | must be allow or deny",
                "--port=70000 | must be 1 to 65535"
            })
    void wrongOptionIsNamedBeforeAnyConnection(String options, String message) {
        var common =
                Stream.of(
                        "agent",
                        "--server=https://127.0.0.1:1",
                        "--data-dir=" + data,
                        "--node-name=n",
                        "--node-ip=127.0.0.2",
                        "--disable=kubelet,network,proxy,dns");
        new CommandRun()
                .assertSaid(
                        78,
                        message,
                        Stream.concat(common, Stream.of(options.split(" ")))
                                .toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource({"0s", "00h", "1d"})
    void tokenLifetimeMustBePositiveOrAPlainZero(String ttl) {
        new CommandRun()
                .assertSaid(
                        2,
                        "must be like 90s, 30m or 24h, or 0",
                        "token",
                        "create",
                        "--dir=" + data,
                        "--ttl=" + ttl);
    }
}
