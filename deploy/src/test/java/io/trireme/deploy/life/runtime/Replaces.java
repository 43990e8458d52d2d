package io.trireme.deploy.life.runtime;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a public static method that simulated code calls in place of another. It has that method's
 * parameters, after the receiver if there is one. {@code Object} stands for any class. Calls from
 * the replacement's own class still reach the original.
 */
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.METHOD)
public @interface Replaces {
    /**
     * The types through which the original is called. {@code Type#name} also gives its name, which
     * may be a static field's.
     */
    String[] value();
}
