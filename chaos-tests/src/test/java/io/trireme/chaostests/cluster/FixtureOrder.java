package io.trireme.chaostests.cluster;

import io.trireme.chaostests.nodes.SharedNodes;

import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The order of test classes: first those with a cluster of their own, then by {@link
 * SharedFixture}. The users of a fixture that disturb it come late, and those that run {@link
 * Alone} last.
 */
public final class FixtureOrder implements ClassOrderer {
    /** The {@link Order} of a class that stops processes of a shared cluster. */
    public static final int DISTURBS = Order.DEFAULT + 1;

    private static final List<Class<?>> FIXTURES = List.of(SharedNodes.class, SharedCluster.class);

    @Override
    public void orderClasses(ClassOrdererContext context) {
        context.getClassDescriptors()
                .sort(
                        Comparator.comparingInt(FixtureOrder::fixtureOf)
                                .thenComparing(test -> test.isAnnotated(Alone.class))
                                .thenComparingInt(FixtureOrder::orderOf));
    }

    private static int fixtureOf(ClassDescriptor test) {
        return test.findRepeatableAnnotations(ExtendWith.class).stream()
                .flatMap(annotation -> Stream.of(annotation.value()))
                .filter(FIXTURES::contains)
                .mapToInt(FIXTURES::indexOf)
                .findAny()
                // At the start it would pause the second lane, or wait for it with no other test
                // running.
                .orElse(test.isAnnotated(Alone.class) ? FIXTURES.size() : -1);
    }

    private static int orderOf(ClassDescriptor test) {
        return test.findAnnotation(Order.class).map(Order::value).orElse(Order.DEFAULT);
    }
}
