package io.trireme.chaostests.cluster;

import org.junit.jupiter.api.parallel.ResourceLock;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a class whose tests depend on real time, as elections and leases do. The {@link SecondLane}
 * pauses while it runs.
 */
@ResourceLock(Alone.MACHINE)
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Alone {
    String MACHINE = "machine";
}
