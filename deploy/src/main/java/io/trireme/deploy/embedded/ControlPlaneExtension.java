package io.trireme.deploy.embedded;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A JUnit 5 extension that runs one {@link EmbeddedControlPlane} for a test class and its nested
 * classes. It injects parameters of that type, and {@link Path} parameters marked {@link
 * KubeconfigFile}. Register it with {@code @ExtendWith} or in a static {@code @RegisterExtension}
 * field.
 */
public final class ControlPlaneExtension
        implements BeforeAllCallback, AfterAllCallback, ParameterResolver {
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(ControlPlaneExtension.class);

    private final int nodes;
    private final List<String> settings;

    /** A control plane with default settings and no nodes. */
    public ControlPlaneExtension() {
        this(0, List.of());
    }

    private ControlPlaneExtension(int nodes, List<String> settings) {
        this.nodes = nodes;
        this.settings = settings;
    }

    /** A copy that also {@linkplain EmbeddedControlPlane#addHollowNodes adds hollow nodes}. */
    public ControlPlaneExtension withHollowNodes(int count) {
        return new ControlPlaneExtension(count, settings);
    }

    /** A copy with the settings of {@link EmbeddedControlPlane#open(List)}. */
    public ControlPlaneExtension withSettings(String... settings) {
        return new ControlPlaneExtension(nodes, List.of(settings));
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
        if (running(context) == null) {
            var controlPlane = EmbeddedControlPlane.open(settings);
            context.getStore(NAMESPACE).put(EmbeddedControlPlane.class, controlPlane);
            controlPlane.addHollowNodes(nodes);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        // Unlike get, remove does not search the enclosing class's store.
        var controlPlane =
                context.getStore(NAMESPACE)
                        .remove(EmbeddedControlPlane.class, EmbeddedControlPlane.class);
        if (controlPlane != null) {
            controlPlane.close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == EmbeddedControlPlane.class
                || (type == Path.class && parameter.isAnnotated(KubeconfigFile.class));
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        var controlPlane = running(context);
        if (controlPlane == null) {
            throw new ParameterResolutionException(
                    "the control plane is not running; register ControlPlaneExtension on the class or in a static field");
        }
        return parameter.getParameter().getType() == Path.class
                ? controlPlane.kubeconfig()
                : controlPlane;
    }

    private static EmbeddedControlPlane running(ExtensionContext context) {
        return context.getStore(NAMESPACE)
                .get(EmbeddedControlPlane.class, EmbeddedControlPlane.class);
    }
}
