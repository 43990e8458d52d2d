/**
 * Fault injection against real processes, checked from the clients' side. {@code cluster} holds the
 * cluster under test. The scenarios are the tests.
 */
package io.trireme.chaostests;
