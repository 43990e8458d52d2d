package io.trireme.chaostests.cluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.ResourceLocksProvider;
import org.junit.jupiter.api.parallel.Resources;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Marks a class that starts its own clusters. Such classes mostly compute, so they run one at a
 * time beside the users of a {@link SharedFixture}, which mostly wait.
 *
 * <p>JUnit takes locks in the order of their names. So only the lane's current class competes with
 * one that runs {@link Alone}.
 */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(value = "lane", providers = SecondLane.NightlyTestsRunAlone.class)
@ResourceLock(Alone.MACHINE)
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface SecondLane {
    /** Gives the class the whole machine when one of its nightly tests is selected. */
    final class NightlyTestsRunAlone implements ResourceLocksProvider {
        private static final Set<String> NIGHTLY = Set.of("chaos", "package");

        @Override
        public Set<Lock> provideForMethod(List<Class<?>> enclosing, Class<?> type, Method test) {
            boolean nightly =
                    Stream.of(test.getAnnotationsByType(Tag.class))
                            .map(Tag::value)
                            .anyMatch(NIGHTLY::contains);
            return nightly ? Set.of(new Lock(Resources.GLOBAL)) : Set.of();
        }
    }
}
