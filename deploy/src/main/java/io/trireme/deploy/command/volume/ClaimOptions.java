package io.trireme.deploy.command.volume;

import io.trireme.deploy.command.ClusterTarget;
import io.trireme.protection.volume.ClaimStatus;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.time.Duration;
import java.util.Optional;

/** The options that name a claim and its cluster. */
final class ClaimOptions {
    /** A server may have to list a large bucket. */
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Parameters(arity = "0..1", paramLabel = "CLAIM", description = "a PersistentVolumeClaim")
    private String name = "";

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description = "the claim's namespace (default: that of the kubeconfig, or default)")
    private Optional<String> namespace = Optional.empty();

    @Mixin private ClusterTarget cluster;

    ClusterTarget cluster() {
        return cluster;
    }

    String name() {
        return name.replaceFirst("^(pvc|persistentvolumeclaims?)/", "");
    }

    String namespace() {
        return namespace.orElseGet(cluster::namespace);
    }

    boolean isNamed() {
        return !name().isEmpty();
    }

    boolean selects(ClaimStatus claim) {
        return isNamed()
                ? claim.key().equals(namespace() + "/" + name())
                : namespace.map(claim.namespace()::equals).orElse(true);
    }

    void requireNamedUnless(boolean all) {
        if (all && (isNamed() || namespace.isPresent())) {
            throw usage("--all means all namespaces, so name neither a claim nor a namespace");
        } else if (!all && !isNamed()) {
            throw usage("name a claim; `trireme volume list` shows them");
        }
    }

    ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
