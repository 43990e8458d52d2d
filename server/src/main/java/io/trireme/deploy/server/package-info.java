/**
 * The wiring of a server: {@link io.trireme.deploy.server.Server} calls every constructor by hand.
 */
package io.trireme.deploy.server;
