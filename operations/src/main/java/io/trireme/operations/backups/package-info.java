/**
 * The routes of {@code trireme backup} that list a server's copies and send a new one. They run on
 * the request's thread. The packages {@code backup} and {@code archive} own the files and their
 * formats.
 */
package io.trireme.operations.backups;
