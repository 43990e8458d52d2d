package io.trireme.deploy.command.change;

import io.trireme.config.ShellText;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.EtcdEndpoints;
import io.trireme.deploy.command.ReportFormat;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** Prints what etcdctl needs to reach a cluster's store, for a shell to evaluate. */
@Command(
        name = "env",
        description = {
            "Prints the environment variables that connect etcdctl to a cluster's store.",
            "  eval \"$(./trireme store env)\"; etcdctl endpoint status -w table",
            "These credentials allow all reads and writes and bypass the API server's checks."
        },
        mixinStandardHelpOptions = true)
public final class StoreEnvCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private ClusterTarget cluster;
    @Mixin private ReportFormat output;

    private final ObjectNode variables = JsonNodeFactory.instance.objectNode();

    @Override
    public Integer call() throws IOException {
        EtcdEndpoints doors = EtcdEndpoints.of(cluster);
        export("API", "3");
        export(
                "ENDPOINTS",
                doors.addresses().values().stream()
                        .map(address -> "https://" + address)
                        .collect(Collectors.joining(",")));
        export("CACERT", doors.tls().authority());
        export("CERT", doors.tls().certificate());
        export("KEY", doors.tls().key());
        var out = spec.commandLine().getOut();
        if (output.isJson()) {
            out.println(variables.toPrettyString());
        } else {
            variables.forEachEntry((name, value) ->
                    out.println("export " + name + "=" + ShellText.quoted(value.asString())));
        }
        return 0;
    }

    private void export(String name, Path file) {
        export(name, file.toAbsolutePath().normalize().toString());
    }

    private void export(String name, String value) {
        variables.put("ETCDCTL_" + name, value);
    }
}
