package io.trireme.api;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A test of the nightly step {@code recordings}, which is skipped without the {@link Recordings}. A
 * condition puts its reason into Surefire's report for every kind of test method, including
 * factories.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag("recordings")
@EnabledIf(value = "io.trireme.api.Recordings#arePresent", disabledReason = Recordings.ABSENT)
public @interface NeedsRecordings {}
