package io.trireme.chaostests.clients;

import io.trireme.chaostests.cluster.SharedCluster;

import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.io.IOException;

/** The {@link SharedCluster} has metrics of pods while the tests of a class run. */
final class MeasuredPods implements BeforeAllCallback {
    private static final ExtensionContext.Namespace STORE =
            ExtensionContext.Namespace.create(MeasuredPods.class);

    /** Kept in the class's store, which closes it after its last test. */
    @Override
    public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
        context.getStore(STORE).put("metrics", MetricsDouble.open(SharedCluster.of(context)));
    }
}
