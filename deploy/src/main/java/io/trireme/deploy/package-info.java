/**
 * The entry points: the {@code trireme} command, and a server inside the caller's process. No other
 * package uses this one.
 */
package io.trireme.deploy;
