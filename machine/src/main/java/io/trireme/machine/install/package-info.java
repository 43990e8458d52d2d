/**
 * {@code trireme init}, {@code join} and {@code leave}: the files and services of one machine. Each
 * runs on the command's thread and holds the machine's lock.
 *
 * <p>Every step keeps existing state, so a killed command can be run again. A failure removes
 * everything if that run began the installation, and nothing otherwise. A server is never stopped
 * or deleted while the cluster's quorum may depend on it.
 */
package io.trireme.machine.install;
