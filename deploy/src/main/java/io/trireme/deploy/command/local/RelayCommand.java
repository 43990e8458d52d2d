package io.trireme.deploy.command.local;

import io.trireme.deploy.command.ClusterOptions;
import io.trireme.deploy.command.Foreground;
import io.trireme.machine.localnodes.PortRelay;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.io.IOException;
import java.util.concurrent.Callable;

/** The process that makes the servers of a cluster with real nodes reachable from the host. */
@Command(
        name = "relay",
        description = "Forwards loopback ports into a local cluster's network; `up` starts it.",
        hidden = true,
        mixinStandardHelpOptions = true)
public final class RelayCommand implements Callable<Integer> {
    @Mixin private ClusterOptions options;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Foreground.run(PortRelay.open(options.local()));
        return 0;
    }
}
