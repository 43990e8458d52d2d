/**
 * The options and output that the {@code trireme} commands share. Each group of the help has a
 * subpackage, with one class per command. A command parses options, calls the other packages and
 * returns an exit code: 0 success, 1 failure, 2 wrong usage, 70 damaged data or a fatal store
 * error, 78 invalid configuration (the numbers of {@code sysexits.h}).
 */
package io.trireme.deploy.command;
