/**
 * Fault injection against real processes, checked from the clients' side. {@code cluster} holds the
 * cluster under test, and {@code history} records and checks the clients' operations. The scenarios
 * are the tests.
 */
package io.trireme.chaos;
