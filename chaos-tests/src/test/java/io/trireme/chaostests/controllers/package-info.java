/**
 * Checks that controllers perform each action once, however often their leader is lost. The checks
 * cover every stored revision of every object, not only the final state.
 *
 * <p>Everything except reading logs is pure. {@code ObjectHistory} records the events of a store
 * watch, and {@code Rules} reports each violation in it as a sentence.
 */
package io.trireme.chaostests.controllers;
