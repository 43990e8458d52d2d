/**
 * The shared parts of every controller. {@link io.trireme.controllers.loop.ControlLoop} keeps its
 * queue for the life of the process and runs workers only during a {@link
 * io.trireme.controllers.loop.LeaderTerm}.
 */
package io.trireme.controllers.loop;
