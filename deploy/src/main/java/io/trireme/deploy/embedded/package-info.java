/**
 * A single-server control plane that runs in the caller's process, for tests of controllers and
 * other clients. {@link EmbeddedControlPlane#open} returns once it is serving, and {@code close}
 * deletes all its files. It runs the store, the API server, all controllers and the scheduler, but
 * no balancer. Pods stay Pending until {@link EmbeddedControlPlane#addHollowNodes} adds nodes.
 * {@link ControlPlaneExtension} runs one for a JUnit test class.
 *
 * <p>The caller owns it; its threads are those of {@link io.trireme.server.Server} and of its
 * hollow nodes. It listens on loopback only. Several can be open at once, each with its own ports
 * and directory.
 *
 * <p>The container image runs one through {@code ContainerMain}, which also listens on other
 * addresses.
 */
package io.trireme.deploy.embedded;
