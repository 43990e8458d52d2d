/**
 * The join protocol: tokens, the routes below {@code /trireme/v1/join/} and their client. The
 * routes run on the requests' threads.
 *
 * <p>No API permission is enough to get the shared secrets or a membership change from these
 * routes. Both also need a {@link io.trireme.operations.join.JoinProof}, which is derived from a
 * key in pki-dir and never stored. Every request can be repeated.
 */
package io.trireme.operations.join;
