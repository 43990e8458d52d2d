/**
 * Configuration files that a running server applies again when they change. The file's owner
 * supplies the thread and the parser; a rejected file never replaces the last good one.
 */
package io.trireme.apiserver.reload;
