/**
 * A single-server control plane that runs in the caller's process, for tests of controllers and
 * other clients. {@link io.trireme.deploy.embedded.EmbeddedControlPlane#open} returns once it is
 * serving, and {@code close} deletes all its files. It runs the store, the API server, all
 * controllers and the scheduler. It has no balancer and no nodes, so pods stay Pending.
 *
 * <p>The caller owns it; its threads are those of {@link io.trireme.deploy.ControlPlane}. It
 * listens on loopback only. Several can be open at once, each with its own ports and directory.
 */
package io.trireme.deploy.embedded;
