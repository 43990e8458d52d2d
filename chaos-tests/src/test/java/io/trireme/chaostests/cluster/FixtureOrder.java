package io.trireme.chaostests.cluster;

import io.trireme.chaostests.nodes.SharedNodes;

import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The order of test classes: first those with a cluster of their own, then by {@link
 * SharedFixture}.
 */
public final class FixtureOrder implements ClassOrderer {
    private static final List<Class<?>> FIXTURES = List.of(SharedNodes.class, SharedCluster.class);

    @Override
    public void orderClasses(ClassOrdererContext context) {
        context.getClassDescriptors()
                .sort(
                        Comparator.comparingInt(FixtureOrder::anyFixtureOf)
                                .thenComparingInt(FixtureOrder::classFixtureOf));
    }

    /** A single test that asks for a fixture also starts it. */
    private static int anyFixtureOf(ClassDescriptor test) {
        var ofMethods =
                Stream.of(test.getTestClass().getDeclaredMethods())
                        .flatMap(
                                method -> Stream.of(method.getAnnotationsByType(ExtendWith.class)));
        return Math.max(classFixtureOf(test), fixtureOf(ofMethods));
    }

    private static int classFixtureOf(ClassDescriptor test) {
        return fixtureOf(test.findRepeatableAnnotations(ExtendWith.class).stream());
    }

    private static int fixtureOf(Stream<ExtendWith> extensions) {
        return extensions
                .flatMap(annotation -> Stream.of(annotation.value()))
                .mapToInt(FIXTURES::indexOf)
                .max()
                .orElse(-1);
    }
}
