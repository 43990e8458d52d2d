package io.trireme.deploy.command.local;

import io.trireme.config.admin.AdminClient;
import io.trireme.config.pki.ClusterPki;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.training.StoreTraining;
import io.trireme.deploy.training.TrainingLoad;
import io.trireme.store.etcd.EtcdTls;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;

/** Runs {@link StoreTraining#callEtcd} and then {@link TrainingLoad} against a local cluster. */
@Command(
        name = "training-load",
        description = "Loads a throw-away local cluster; the build runs it for the AOT caches.",
        hidden = true,
        mixinStandardHelpOptions = true)
public final class TrainingLoadCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private ClusterTarget cluster;

    @Option(
            names = "--seconds",
            required = true,
            paramLabel = "N",
            description =
                    "the duration of the Kubernetes API's load; the etcd API's takes a third as long")
    private int seconds;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var etcd = cluster.local().layout().servers().getFirst().etcd().orElseThrow();
        var files = ClusterPki.etcdClient(cluster.local().pkiFolder());
        var _ =
                StoreTraining.callEtcd(
                        etcd.socketAddress(),
                        new EtcdTls(files.ca(), files.certificate(), files.key()),
                        Duration.ofSeconds(seconds).dividedBy(3));
        try (var transport = new AdminClient(cluster.endpoint(), Duration.ofSeconds(30))) {
            var totals = TrainingLoad.run(transport, Duration.ofSeconds(seconds));
            spec.commandLine()
                    .getOut()
                    .printf(
                            "%d requests, %d watch events%n",
                            totals.requests(), totals.watchEvents());
        }
        return 0;
    }
}
