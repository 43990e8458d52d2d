/** The wiring of a server: {@link io.trireme.server.Server} calls every constructor by hand. */
package io.trireme.server;
