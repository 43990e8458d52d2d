package io.trireme.chaostests.nodes;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfigurationBuilder;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;

/**
 * An operator on the Java Operator SDK. It applies a ConfigMap for each Greeting, without an owner,
 * so only its finalizer removes it.
 */
public final class GreetingOperator
        implements Reconciler<GreetingOperator.Greeting>, Cleaner<GreetingOperator.Greeting> {
    public record Text(String text) {}

    @Group("operator.test")
    @Version("v1")
    public static final class Greeting extends CustomResource<Text, Text> implements Namespaced {
        static Greeting named(String namespace, String name) {
            var greeting = new Greeting();
            greeting.getMetadata().setNamespace(namespace);
            greeting.getMetadata().setName(name);
            return greeting;
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        String namespace = arguments[0];
        var election =
                LeaderElectionConfigurationBuilder.aLeaderElectionConfiguration("operator")
                        .withLeaseNamespace(namespace)
                        .build();
        var operator = new Operator(settings -> settings.withLeaderElectionConfiguration(election));
        operator.register(new GreetingOperator(), settings -> settings.settingNamespace(namespace));
        operator.start();
        Thread.currentThread().join();
    }

    @Override
    public UpdateControl<Greeting> reconcile(Greeting greeting, Context<Greeting> context) {
        context.getClient()
                .resource(configMap(greeting))
                .fieldManager("operator")
                .serverSideApply();
        var applied =
                Greeting.named(
                        greeting.getMetadata().getNamespace(), greeting.getMetadata().getName());
        applied.setStatus(greeting.getSpec());
        return UpdateControl.patchStatus(applied);
    }

    @Override
    public DeleteControl cleanup(Greeting greeting, Context<Greeting> context) {
        context.getClient().resource(configMap(greeting)).delete();
        return DeleteControl.defaultDelete();
    }

    private static ConfigMap configMap(Greeting greeting) {
        return new ConfigMapBuilder()
                .withNewMetadata()
                .withNamespace(greeting.getMetadata().getNamespace())
                .withName(greeting.getMetadata().getName())
                .addToLabels("greeting", "")
                .endMetadata()
                .addToData("text", greeting.getSpec().text())
                .build();
    }
}
