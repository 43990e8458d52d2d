/**
 * The change of a server's address. The store's membership is the authority on addresses; {@code
 * members} in a configuration only starts a cluster. No thread.
 */
package io.trireme.operations.address;
