/**
 * Creates the ServiceAccount {@code default} in every namespace that is not terminating. The queue
 * is keyed by namespace, and its workers run only on the leader. An existing account is never
 * changed, and a concurrent create by another client counts as success. The namespace controller
 * deletes accounts, and the API server handles their tokens.
 */
package io.trireme.controllers.serviceaccount;
