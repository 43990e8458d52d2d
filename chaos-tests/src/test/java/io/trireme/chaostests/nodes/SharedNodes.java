package io.trireme.chaostests.nodes;

import io.trireme.chaostests.cluster.SharedFixture;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/**
 * A JUnit extension that gives tests the shared {@link RealNodes} and a {@link TestNamespace} of
 * their own. After a failure it copies the logs to {@code target/cluster-logs/CLASS/METHOD} and
 * starts the processes that the test had stopped, so that one failure causes no others.
 */
public final class SharedNodes implements ParameterResolver, AfterEachCallback {
    private static final ExtensionContext.Namespace STORE =
            ExtensionContext.Namespace.create(SharedNodes.class);

    /** Constructors take parameters too, and a namespace belongs to one test. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == RealNodes.class || type == TestNamespace.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        RealNodes nodes = of(context);
        if (parameter.getParameter().getType() == RealNodes.class) {
            return nodes;
        }
        return context.getStore(STORE)
                .getOrComputeIfAbsent("namespace", _ -> TestNamespace.create(nodes));
    }

    private static RealNodes of(ExtensionContext context) {
        return SharedFixture.of(context, RealNodes.class, SharedNodes::start);
    }

    private static RealNodes start() {
        try {
            return RealNodes.up();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the cluster started", e);
        }
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException, InterruptedException {
        if (context.getExecutionException().isPresent()) {
            RealNodes nodes = of(context);
            nodes.cluster()
                    .copyLogs(
                            Path.of(
                                    "target/cluster-logs",
                                    context.getRequiredTestClass().getSimpleName(),
                                    context.getRequiredTestMethod().getName()));
            nodes.cluster().restart();
        }
    }
}
