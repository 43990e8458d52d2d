package io.trireme.deploy.life.runtime;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.ReflectionSupport;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.file.Path;

/**
 * A JUnit extension that runs each test method in the rewritten copy of its class. The method's
 * parameters must be of the JDK's types.
 */
public final class Simulated implements InvocationInterceptor {
    private static final ClassLoader LOADER = createLoader();

    private static ClassLoader createLoader() {
        try {
            return new RewritingLoader(
                    new Replacements(
                            Path.of(
                                    Simulated.class
                                            .getProtectionDomain()
                                            .getCodeSource()
                                            .getLocation()
                                            .toURI())));
        } catch (IOException | URISyntaxException e) {
            throw new IllegalStateException("cannot read the test classes", e);
        }
    }

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation,
            ReflectiveInvocationContext<Method> call,
            ExtensionContext context)
            throws ReflectiveOperationException {
        invocation.skip();
        Class<?> copy = LOADER.loadClass(call.getTargetClass().getName());
        Method method =
                copy.getDeclaredMethod(
                        call.getExecutable().getName(), call.getExecutable().getParameterTypes());
        ReflectionSupport.invokeMethod(
                method, ReflectionSupport.newInstance(copy), call.getArguments().toArray());
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<Void> invocation,
            ReflectiveInvocationContext<Method> call,
            ExtensionContext context)
            throws ReflectiveOperationException {
        interceptTestMethod(invocation, call, context);
    }
}
